import { test } from "node:test";
import { join } from "node:path";
import assert from "node:assert/strict";
import { replayFolder } from "./replay-folder.ts";

for (const kind of ["interaction", "quorum", "confchange"] as const) {
  test(`every ${kind} scenario of our own goes as written`, () => {
    assert.ok(replayFolder(kind, join(import.meta.dirname, "../scenarios/raft", kind)) > 0);
  });
}
