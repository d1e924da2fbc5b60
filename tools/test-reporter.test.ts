import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { nodeTest } from "./stages.ts";

test("a run names what it did not test, and its seeds", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "some.test.mjs");
  writeFileSync(
    file,
    `import { test } from "node:test";
    console.log("chatter\\ntried again: once\\nnot judged: too slow");
    test("mounts", { skip: "needs root" }, () => {});
    test("random", (t) => t.diagnostic("QUORATE_SEED=7"));`,
  );
  const [program = "", ...args] = nodeTest("some", [file]).command;
  const { stdout } = spawnSync(program, args, { encoding: "utf8", env: {} });
  assert.deepEqual(stdout.trim().split("\n").toSorted(), [
    "..",
    "NOTE not judged: too slow",
    "NOTE not run: mounts: needs root",
    "NOTE tried again: once",
    "some.test.mjs: QUORATE_SEED=7",
  ]);
});
