import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { conclude, type Outcome, runStages } from "./stages.ts";
import { testFile, withEnvironment } from "./test-files.ts";

const imports = `import { after, before, test } from "node:test";
import { skipBecause } from "${import.meta.resolve("../../test/missing.ts")}";`;

/** Runs a test file as the runner does, and returns its outcome and what the runner printed. */
async function run(t: TestContext, source: string): Promise<Outcome & { printed: string }> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "some.test.mjs");
  writeFileSync(file, `${imports}\n${source}`);
  const log = t.mock.method(console, "log", () => {});
  const [outcome] = await runStages([withEnvironment(testFile(file), { NODE_TEST_CONTEXT: "" })]);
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
