import assert from "node:assert/strict";
import { test } from "node:test";
import { withinTime } from "./time-limit.ts";

const endless = (): boolean => /^(a+)+$/.test(`${"a".repeat(60)}!`);

test("endless tasks use up the slices, and the tasks after them are not run", async () => {
  const results = await withinTime((run) => [run([endless]), run([endless, () => true])], {
    sliceMs: 20,
    slices: 2,
  });
  assert.deepEqual(results, [[undefined], [undefined, undefined]]);
});

test("the thread does other work between two slices", async () => {
  const order: string[] = [];
  const task = (): boolean => {
    order.push("task");
    setImmediate(() => order.push("other"));
    return endless();
  };
  await withinTime((run) => run([task, task]), { sliceMs: 1000, slices: 2 });
  assert.deepEqual(order, ["task", "other", "task", "other"]);
});

test("a task's error is not taken for a timeout", async () => {
  const failing = (): never => assert.fail("a bug");
  await assert.rejects(
    withinTime((run) => run([failing]), { sliceMs: 60_000, slices: 1 }),
    /a bug/,
  );
});
