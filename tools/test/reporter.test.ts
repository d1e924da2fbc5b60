import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testFile } from "./test-files.ts";

function reportOf(source: string, env: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "quorate-reporter-")));
  try {
    writeFileSync(join(cwd, "some.test.mjs"), `import { test } from "node:test";\n${source}`);
    const [program = "", ...args] = testFile("some.test.mjs").command;
    return spawnSync(program, args, { cwd, env, encoding: "utf8" });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

test("a skipped test is named with its reason, and fails the run under CI", () => {
  const source = `console.log("chatter"); test("mounts", (t) => t.skip("needs root"));`;
  const { stdout, status } = reportOf(source);
  assert.deepEqual([stdout, status], ["SKIP some.test.mjs: mounts: needs root\n", 0]);
  assert.equal(reportOf(source, { CI: "true" }).status, 1);
});

test("a failure is printed with its location, its error and its seed", () => {
  const { stdout, status } = reportOf(
    `test("random", (t) => { t.diagnostic("QUORATE_SEED=7"); throw new Error("wrong"); });`,
  );
  assert.equal(status, 1);
  assert.match(stdout, /^FAIL some.test.mjs:2: random\n +Error: wrong\n[^]*QUORATE_SEED=7/);
});

test("a file that cannot be loaded shows why", () => {
  const { stdout, status } = reportOf(`throw new Error("no data");`);
  assert.equal(status, 1);
  assert.match(stdout, /Error: no data/);
});
