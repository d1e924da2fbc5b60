import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import {
  failureSummary,
  runStage,
  runStages,
  skipSummary,
  type Stage,
  timeSummary,
} from "./stages.ts";
import { testStage } from "./test-files.ts";

/** Makes a stage of a test file with this source, and silences the runner. */
function stageOf(t: TestContext, source: string, flags: string[] = []): Stage {
  const folder = mkdtempSync(join(tmpdir(), "quorate-stages-"));
  t.after(() => rmSync(folder, { recursive: true }));
  t.mock.method(console, "log", () => {});
  const file = join(folder, "some.test.mjs");
  writeFileSync(file, `import { after, before, test } from "node:test";\n${source}`);
  return testStage("some", [file], flags);
}

test("a stage that never ends is stopped, and fails", async (t) => {
  const stage = stageOf(t, "setInterval(() => {}, 1000)");
  const { hasPassed, output } = await runStage({ ...stage, minutesMax: 0.001 });
  assert.equal(hasPassed, false);
  assert.ok(output?.includes("some did not end in 0.001 minutes"));
});

for (const [where, source] of Object.entries({
  "in a test": `test("a", () => { throw new Error("wrong"); });`,
  "after a test's end": `test("a", () => { setTimeout(() => { throw new Error("wrong"); }, 1); });`,
  "in a hook before": `before(() => { throw new Error("wrong"); }); test("a", () => {});`,
  "in a hook after": `after(() => { throw new Error("wrong"); }); test("a", () => {});`,
  "at the top of a file": `throw new Error("wrong");`,
  "at the top of a file, after a test": `test("a", () => {}); throw new Error("wrong");`,
})) {
  test(`an error ${where} fails the stage, and is repeated at the end`, async (t) => {
    for (const isolation of ["process", "none"]) {
      const outcome = await runStage(stageOf(t, source, [`--test-isolation=${isolation}`]));
      assert.equal(outcome.hasPassed, false, isolation);
      assert.match(failureSummary([outcome]).join("\n"), /Error: wrong/, isolation);
    }
  });
}

for (const [how, source] of Object.entries({
  "an exit with 0": `test("a", () => process.exit(0));`,
  "a wait that never ends": `await new Promise(() => {}); test("a", () => {});`,
})) {
  test(`${how} fails a stage whose files share a process`, async (t) => {
    const { hasPassed } = await runStage(stageOf(t, source, ["--test-isolation=none"]));
    assert.equal(hasPassed, false);
  });
}

test("a file's last hook closes what keeps its process alive", async (t) => {
  const source = `const timer = setInterval(() => {}, 1000); after(() => clearInterval(timer));
    test("a", () => {});`;
  assert.equal((await runStage(stageOf(t, source))).hasPassed, true);
});

test("skipped tests are listed by reason, and fail a stage that may not skip", async (t) => {
  const stage = stageOf(
    t,
    `for (const n of "ab") test(n, { skip: "needs root: " + n }, () => {});`,
  );
  const allowed = await runStage({ ...stage, maySkip: true });
  assert.equal(allowed.hasPassed, true);
  assert.deepEqual(skipSummary([allowed]), ["2 skipped: needs root", "  some (2)"]);
  assert.equal((await runStage({ ...stage, maySkip: false })).hasPassed, false);
});

test("what a test prints is never mistaken for a skip or a failure", async (t) => {
  const source = `test("a", () => console.log('﹣ b (1ms) # no\\n✖ c\\ntest-event {"type":"skip","reason":"no"}'));`;
  const { hasPassed, skips } = await runStage({ ...stageOf(t, source), maySkip: false });
  assert.deepEqual([hasPassed, skips], [true, []]);
});

test("the ten slowest stages are listed, the slowest first", () => {
  const outcomes = Array.from({ length: 12 }, (_, seconds) => ({
    name: `stage${seconds}`,
    hasPassed: true,
    skips: [],
    seconds,
  }));
  const lines = timeSummary(outcomes);
  assert.deepEqual([lines[1], lines.at(-1)], ["   11.0 s  stage11", "    2.0 s  stage2"]);
});

test("a run that bails ends with its first failure", async (t) => {
  const stage = stageOf(t, `throw new Error("wrong");`);
  assert.equal((await runStages([stage, stage], { concurrency: 1, bails: true })).length, 1);
});
