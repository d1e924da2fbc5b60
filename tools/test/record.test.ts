import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { type Code, readRecord, type Run, runRecorded, statusLines } from "./record.ts";
import type { Stage } from "./stages.ts";
import { testStage } from "./test-files.ts";

const script = (name: string, source = ""): Stage => ({
  name,
  command: [process.execPath, "--eval", source],
  maySkip: true,
});
const codeAt = (commit: string): Code => ({
  commit,
  sources: commit,
  digestOf: () => `digest of ${commit}`,
});

function setUp(t: TestContext) {
  t.mock.method(console, "log", () => {});
  const folder = mkdtempSync(join(tmpdir(), "quorate-record-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "record.jsonl");
  let nextSeed = 0;
  const run = async (commit: string, stages: Stage[], more: Partial<Run> = {}) => {
    const { outcomes, left } = await runRecorded(stages, {
      file,
      readCode: () => codeAt(commit),
      chooseSeed: (ofFailure) => ofFailure ?? ++nextSeed,
      ...more,
    });
    return { ran: outcomes.map(({ name }) => name), left };
  };
  const status = (commit: string, ...names: string[]) =>
    statusLines(
      names.map((name) => script(name)),
      readRecord(file),
      codeAt(commit),
    ).map((line) => line.replace(/, \d+ s\b/, "").replaceAll(/ +/g, " "));
  return { file, run, status };
}

test("a run skips what has passed on this code, and repeats a failure last, with its seed", async (t) => {
  const { run, status } = setUp(t);
  await run("c1", [script("a", "process.exit(1)"), script("b")]);
  const stages = [
    script("a", "assert.equal(process.env.QUORATE_SEED, 1)"),
    script("b"),
    script("c"),
  ];
  assert.deepEqual(await run("c1", stages), { ran: ["c", "a"], left: [] });
  assert.equal(status("c1", "a")[0], "passed a (commit c1, seed 1, failures on this code: 1)");
  assert.deepEqual((await run("c1", stages)).ran, []);
  assert.deepEqual((await run("c1", [script("b")], { repeatsPassed: true })).ran, ["b"]);
  assert.deepEqual((await run("c2", [script("b")])).ran, ["b"]);
});

test("the status tells this code from earlier code, and skipped tests from a pass", async (t) => {
  const { run, status } = setUp(t);
  const fail = "process.exit(1)";
  await run("c1", [script("a"), script("b", fail)]);
  const skip = `console.log('test-event {"type":"skip","reason":"needs wine"}')`;
  await run("c2", [script("c"), script("d", fail), script("e", skip)]);
  assert.deepEqual(status("c2", "a", "b", "c", "d", "e", "f"), [
    "passed earlier a (commit c1, seed 1)",
    "failed earlier b (commit c1, seed 2)",
    "passed c (commit c2, seed 3)",
    "failed d (commit c2, seed 4, failures on this code: 1)",
    "skipped tests e (commit c2, seed 5)",
    "never ran f",
    "6 stages at commit c2: 1 passed, 1 failed, 1 skipped tests, 1 passed earlier, 1 never ran, 1 failed earlier",
  ]);
});

test("the status names the cases that a passed stage did not judge", async (t) => {
  const { file, run, status } = setUp(t);
  const source = "require('node:test')('all', (t) => t.diagnostic('not judged: One: too slow'))";
  writeFileSync(`${file}.cjs`, source);
  await run("c1", [testStage("a", [`${file}.cjs`])]);
  assert.equal(status("c1", "a")[0], "passed a (commit c1, seed 1, not judged: One: too slow)");
});

test("a stage that outlasts the run's minutes is stopped, and has not failed", async (t) => {
  const { run, status } = setUp(t);
  const stages = [script("slow", "setTimeout(() => {}, 60_000)"), script("quick")];
  assert.deepEqual(await run("c1", stages, { minutesMax: 0.005 }), {
    ran: [],
    left: ["slow", "quick"],
  });
  assert.equal(status("c1", "slow")[0], "never ran slow");
});

test("a bounded run passes over a stage that is known to take longer", async (t) => {
  const { file, run } = setUp(t);
  const slow = {
    stage: "slow",
    outcome: "stopped",
    seed: 1,
    seconds: 600,
    commit: "c1",
    digest: "",
  };
  writeFileSync(file, `${JSON.stringify(slow)}\n`);
  const stages = [script("slow"), script("quick")];
  assert.deepEqual(await run("c1", stages, { minutesMax: 5 }), { ran: ["quick"], left: ["slow"] });
  assert.deepEqual(await run("c1", stages, { minutesMax: 11 }), { ran: ["slow"], left: [] });
});

test("a result is not kept if the code changed while the stage ran", async (t) => {
  const { file, run } = setUp(t);
  let reads = 0;
  const { left } = await run("c1", [script("a")], { readCode: () => codeAt(`c${++reads}`) });
  assert.deepEqual(left, ["a"]);
  assert.deepEqual(readRecord(file), []);
});

test("a file that is not a record is refused with the line's number", (t) => {
  const { file } = setUp(t);
  writeFileSync(file, '\n{"stage":"a"}\n');
  assert.throws(() => readRecord(file), /line 2 of .* is not a stage's result/);
});

test("with two jobs, two stages run at a time and each is recorded once", async (t) => {
  const { file, run } = setUp(t);
  const waitsForOther = (own: string, other: string): Stage =>
    script(
      own,
      `fs.writeFileSync(${JSON.stringify(file + own)}, "");
       setInterval(() => fs.existsSync(${JSON.stringify(file + other)}) && process.exit(), 10)`,
    );
  await run("c1", [waitsForOther("a", "b"), waitsForOther("b", "a"), script("c")], { jobs: 2 });
  const results = readRecord(file).map(({ stage, outcome }) => `${stage} ${outcome}`);
  assert.deepEqual(results.toSorted(), ["a passed", "b passed", "c passed"]);
});

test("a stage that runs alone starts when the parallel stages have finished", async (t) => {
  const { file, run } = setUp(t);
  const afterResults = (count: number): Stage => {
    const results = `fs.readFileSync(${JSON.stringify(file)}, "utf8").match(/passed/g)`;
    const source = `assert.equal(${results}.length, ${count})`;
    return { ...script(`after ${count}`, source), runsAlone: true };
  };
  await run("c1", [afterResults(2), script("a"), afterResults(3), script("b")], { jobs: 4 });
  assert.deepEqual(
    readRecord(file).map(({ outcome }) => outcome),
    ["passed", "passed", "passed", "passed"],
  );
});
