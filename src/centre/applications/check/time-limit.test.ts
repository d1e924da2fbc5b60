import assert from "node:assert/strict";
import { test } from "node:test";
import { runWithinTime } from "./time-limit.ts";

test("endless tasks use up the slices, and the tasks after them are not run", () => {
  const endless = (): boolean => /^(a+)+$/.test(`${"a".repeat(60)}!`);
  const results = runWithinTime([endless, endless, () => true], { sliceMs: 20, slices: 2 });
  assert.deepEqual(results, [undefined, undefined, undefined]);
});

test("a task's error is not taken for a timeout", () => {
  const failing = (): never => assert.fail("a bug");
  assert.throws(() => runWithinTime([failing], { sliceMs: 60_000, slices: 1 }), /a bug/);
});
