// Tests what is left running when concurrent work fails.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { forEachConcurrently } from "./waiting.ts";

test("a failure starts no further call, and is thrown after the running ones have ended", async () => {
  const ended: number[] = [];
  const work = async (item: number): Promise<void> => {
    if (item === 1) throw new Error("the first");
    await setImmediate();
    ended.push(item);
    if (item === 2) throw new Error("the second");
  };
  await assert.rejects(forEachConcurrently([1, 2, 3, 4], 3, work), /the first/);
  assert.deepEqual(ended, [2, 3]);
  await setImmediate();
  assert.deepEqual(ended, [2, 3]);
});
