import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { type Job, Task, type TaskHost } from "./task.ts";

const host: TaskHost = {
  enqueue: () => assert.fail("an ended call gets no further step"),
  beginStep: () => 0,
  endStep: () => {},
  fail: (_call, error) => assert.ifError(error),
};

test("a job that ends its own call finishes the current step, and then releases its resources", () => {
  const call = { ended: false };
  const steps: string[] = [];
  function* job(): Job {
    try {
      call.ended = true;
      task.close();
      steps.push("the step completes");
      yield;
      steps.push("another step");
    } finally {
      steps.push("given back");
    }
  }
  const task = new Task(host, call as ServerCall, job());
  task.run();
  assert.deepEqual([steps, task.isDone], [["the step completes", "given back"], true]);
});
