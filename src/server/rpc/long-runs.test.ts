import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "../../../test/manual-clock.ts";
import type { EventRun } from "../../core/mvcc/watch/index.ts";
import { LongRuns } from "./long-runs.ts";

const MiB = 1024 * 1024;
const runOf = (byteLength: number): EventRun => ({ byteLength }) as EventRun;

function readerOf(runs: LongRuns, run: EventRun) {
  const reader = {
    longBytesSent: 0,
    isAborted: false,
    abort: (): void => {
      reader.isAborted = true;
      runs.release(run, reader);
    },
  };
  runs.hold(run, reader);
  return reader;
}

test("a run of any size is shared, and others wait until its last reader is done", () => {
  const runs = new LongRuns(10 * MiB, new ManualClock());
  const [large, other] = [runOf(80 * MiB), runOf(2 * MiB)];
  assert.ok(runs.hasRoomFor(large));
  const [first, second] = [readerOf(runs, large), readerOf(runs, large)];
  assert.deepEqual([runs.hasRoomFor(large), runs.hasRoomFor(other)], [true, false]);
  let resumed = 0;
  runs.wait(() => resumed++);
  runs.release(large, first);
  assert.equal(resumed, 0);
  runs.release(large, second);
  assert.deepEqual([resumed, runs.hasRoomFor(other)], [1, true]);
});

test("a reader that stalls is reset only while others wait", () => {
  const clock = new ManualClock();
  const runs = new LongRuns(10 * MiB, clock);
  const run = runOf(80 * MiB);
  const [stalled, reading] = [readerOf(runs, run), readerOf(runs, run)];
  clock.advance(60_000);
  assert.equal(stalled.isAborted, false);
  let isResumed = false;
  runs.wait(() => (isResumed = true));
  reading.longBytesSent += MiB;
  clock.advance(5000);
  assert.deepEqual([stalled.isAborted, reading.isAborted, isResumed], [true, false, false]);
  clock.advance(5000);
  assert.deepEqual([reading.isAborted, isResumed], [true, true]);
});
