import assert from "node:assert/strict";
import { test } from "node:test";
import { Batch } from "../bbolt/index.ts";
import type { BackendOptions } from "./backend-options.ts";
import { CommitSchedule } from "./commit-schedule.ts";

/** Writes every 10 ms until `untilMs`, and returns the times of the commits in the first 2.5 s. */
function commitsOf(
  options: Partial<BackendOptions>,
  valueBytes: number,
  untilMs: number,
): number[] {
  const schedule = new CommitSchedule(options as BackendOptions);
  const commits: number[] = [];
  let batch = new Batch();
  for (let nowMs = 0; nowMs <= 2500; nowMs += 10) {
    if (nowMs <= untilMs) batch.put("key", Buffer.from(`${nowMs}`), new Uint8Array(valueBytes));
    schedule.observe(batch, nowMs);
    if (!schedule.isDue(batch, nowMs)) continue;
    commits.push(nowMs);
    schedule.batchClosed(nowMs);
    batch = new Batch();
  }
  return commits;
}

const patient = { smallBatchIntervalMs: 1000 };

test("small writes are committed once a second, and an interval after the last of them", () => {
  assert.deepEqual(commitsOf(patient, 1000, 2200), [1000, 2000, 2300]);
  assert.deepEqual(commitsOf(patient, 1000, 0), [100]);
});

test("large writes are committed in each interval", () => {
  assert.deepEqual(commitsOf(patient, 200_000, 300), [100, 200, 300]);
});

test("an interval that was asked for also holds for small writes", () => {
  assert.deepEqual(commitsOf({ batchIntervalMs: 250 }, 1000, 700), [250, 500, 750]);
});
