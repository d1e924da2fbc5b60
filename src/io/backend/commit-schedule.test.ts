import assert from "node:assert/strict";
import { test } from "node:test";
import { Batch } from "../bbolt/index.ts";
import type { BackendOptions } from "./backend-options.ts";
import { CommitSchedule } from "./commit-schedule.ts";

/** Writes every 10 ms until `untilMs`, and returns the times of the commits in the first 8 s. */
function commitsOf(
  options: Partial<BackendOptions>,
  valueBytes: number,
  untilMs: number,
  act?: (schedule: CommitSchedule, nowMs: number) => void,
): number[] {
  const schedule = new CommitSchedule(options as BackendOptions);
  const commits: number[] = [];
  let batch = new Batch();
  for (let nowMs = 0; nowMs <= 8000; nowMs += 10) {
    if (nowMs <= untilMs) batch.put("key", Buffer.from(`${nowMs}`), new Uint8Array(valueBytes));
    act?.(schedule, nowMs);
    schedule.observe(batch, nowMs);
    if (!schedule.isDue(batch, nowMs)) continue;
    commits.push(nowMs);
    schedule.batchClosed(nowMs);
    batch = new Batch();
  }
  return commits;
}

const patient = { smallBatchIntervalMs: 1000 };

test("a lasting flow of small writes is committed once a second, and an interval after its end", () => {
  assert.deepEqual(commitsOf(patient, 1000, 7200).slice(47), [4800, 4900, 5900, 6900, 7300]);
  assert.deepEqual(commitsOf(patient, 1000, 0), [100]);
});

test("large writes are committed in each interval", () => {
  assert.deepEqual(commitsOf(patient, 200_000, 5300).slice(-3), [5100, 5200, 5300]);
});

test("an explicit batch interval also applies to small writes", () => {
  assert.deepEqual(commitsOf({ batchIntervalMs: 250 }, 1000, 5700).slice(-3), [5250, 5500, 5750]);
});

test("during steady writes, a deletion waits at most one interval, and a user change not at all", () => {
  const commits = commitsOf(patient, 1000, 6500, (schedule, nowMs) => {
    if (nowMs === 5950) schedule.keyDeleted();
    if (nowMs === 6020) schedule.bucketChanged("authUsers");
  });
  assert.deepEqual(commits.slice(-4), [5900, 6000, 6020, 6600]);
});
