import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { conclude, type Outcome, runStages } from "./stages.ts";
import {
  integrationTests,
  testFile,
  testStages,
  together,
  unitTests,
  withEnvironment,
} from "./test-files.ts";

const imports = `import { after, before, test } from "node:test";
import { skipBecause } from "${import.meta.resolve("../../test/missing.ts")}";`;

/** Runs test files as the runner does, and returns the outcome and what the runner printed. */
async function run(t: TestContext, ...sources: string[]): Promise<Outcome & { printed: string }> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const files = sources.map((_source, at) => join(folder, `${at}-some.test.mjs`));
  for (const [at, file] of files.entries()) writeFileSync(file, `${imports}\n${sources[at]}`);
  const stage = files.length === 1 ? testFile(files[0]!) : together("some", files);
  const log = t.mock.method(console, "log", () => {});
  const [outcome] = await runStages([withEnvironment(stage, { NODE_TEST_CONTEXT: "" })]);
  assert.ok(outcome !== undefined);
  return { ...outcome, printed: log.mock.calls.map((call) => call.arguments[0]).join("\n") };
}

test("a skipped test is counted with its reason, and fails the run under CI", async (t) => {
  const outcome = await run(t, `console.log("chatter"); test("a", (t) => t.skip("needs root"));`);
  assert.deepEqual([outcome.hasPassed, outcome.skips], [true, ["needs root"]]);
  assert.doesNotMatch(outcome.printed, /chatter/);
  const { exitCode, env } = process;
  const codes = ["", "true"].map((CI) => {
    process.env = { ...env, CI };
    conclude([outcome]);
    return process.exitCode;
  });
  Object.assign(process, { exitCode, env });
  assert.deepEqual(codes, [0, 1]);
});

test("a failure is printed with its location, its error and its seed", async (t) => {
  const source = `test("random", (t) => { t.diagnostic("QUORATE_SEED=7"); throw new Error("wrong"); });`;
  const { hasPassed, printed } = await run(t, source);
  assert.equal(hasPassed, false);
  assert.match(printed, /^FAIL .*some.test.mjs:3: random\n +Error: wrong\n[^]*QUORATE_SEED=7/m);
});

test("a file that cannot be loaded shows why", async (t) => {
  const { hasPassed, printed } = await run(t, `throw new Error("no data");`);
  assert.equal(hasPassed, false);
  assert.match(printed, /Error: no data/);
});

for (const [where, source] of Object.entries({
  "a test": `test("a", () => skipBecause("needs Go")); test("b", () => {});`,
  "an assertion": `test("a", (t) => t.assert.throws(() => skipBecause("needs Go"), /other/));`,
  "a hook": `let s; before(() => skipBecause("needs Go")); after(() => s.stop()); test("a", () => {});`,
  "the top of a file": `skipBecause("needs Go");`,
})) {
  test(`a program that is missing in ${where} is a skip`, async (t) => {
    const { hasPassed, skips, printed } = await run(t, source);
    assert.deepEqual([hasPassed, [...new Set(skips)]], [true, ["needs Go"]], printed);
  });
}

for (const [what, body] of Object.entries({
  "a failure": `throw new Error("wrong")`,
  "an error after a test's end": `setTimeout(() => { throw new Error("wrong"); }, 1)`,
})) {
  test(`a missing program does not hide ${what}`, async (t) => {
    const source = `test("a", () => skipBecause("needs Go")); test("b", () => { ${body}; });`;
    assert.equal((await run(t, source)).hasPassed, false);
  });
}

test("files that share a process keep their hooks, and none hides another's failure", async (t) => {
  const { hasPassed, skips, printed } = await run(
    t,
    `skipBecause("needs Go");`,
    `before(() => skipBecause("needs root")); test("a", () => {});`,
    `throw new Error("no data");`,
    `before(() => { globalThis.open = 1; }); after(() => { globalThis.open = 0; }); test("b", () => {});`,
    `test("c", () => { throw new Error("open: " + globalThis.open); });`,
    `after(() => { throw new Error("not closed"); }); test("d", () => {});`,
  );
  assert.deepEqual([hasPassed, [...new Set(skips)]], [false, ["needs Go", "needs root"]], printed);
  assert.equal(printed.match(/^FAIL \S+:/gm)?.length, 3, printed);
  assert.deepEqual(printed.match(/(?<=^ +Error: ).*/gm), ["no data", "open: 0", "not closed"]);
});

test("each test file is in exactly one stage", () => {
  const files = [...integrationTests(), ...unitTests()];
  const named = testStages(files).flatMap(({ command }) => command);
  assert.deepEqual(named.filter((word) => word.endsWith(".test.ts")).toSorted(), files.toSorted());
});
