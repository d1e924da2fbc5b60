import assert from "node:assert/strict";
import { test } from "node:test";
import { EventPace } from "./event-pace.ts";
import { TimeSlices } from "./time-slices.ts";

test("under contention streams get events in turns, and every one is reached", () => {
  const due: (() => void)[] = [];
  const slices = new TimeSlices({ nowMs: () => 0, later: (run) => void due.push(run) });
  const pace = new EventPace(slices);
  pace.spend(2 ** 24);
  assert.equal(pace.isFull, false, "among equals a slice is long");
  due.shift()!();
  slices.isContended = true;
  const served: number[] = [];
  const offer = (stream: number): void => {
    if (pace.isFull) return pace.wait(() => offer(stream));
    served.push(stream);
    pace.spend(2 * 1024 * 1024);
  };
  for (let stream = 0; stream < 100; stream++) offer(stream);
  let servedMax = served.length;
  while (due.length > 0) {
    const before = served.length;
    for (const run of due.splice(0)) run();
    servedMax = Math.max(servedMax, served.length - before);
  }
  assert.deepEqual([servedMax, served.length, new Set(served).size], [8, 100, 100]);
});
