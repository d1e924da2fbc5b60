import assert from "node:assert/strict";
import { test } from "node:test";
import { RenewalTimes } from "./renewal-times.ts";

/** Returns a stream that has renewed leases 1 and 2 at time 0. */
function stream(ttl: number): RenewalTimes {
  const times = new RenewalTimes();
  for (const id of [1n, 2n]) times.renewed(id, ttl, { requestedMs: 0, nowMs: 0 });
  return times;
}

test("the first renewal of a lease on a stream is not delayed", () => {
  assert.equal(new RenewalTimes().requested(1n, 5000), 0);
  assert.equal(stream(10).requested(3n, 3200), 0);
});

test("the delay is a small part of the client's own pause", () => {
  assert.deepEqual(
    [0, 20, 320, 3200].map((pauseMs) => stream(10).requested(1n, pauseMs)),
    [0, 0, 10, 100],
  );
});

test("no delay reaches into the second half of a lease's TTL", () => {
  assert.deepEqual(
    [990, 1000, 1990].map((pauseMs) => stream(2).requested(1n, pauseMs)),
    [10, 0, 0],
  );
});

test("a client with several leases is delayed once, whether or not it waits for each response", () => {
  const pipelined = stream(10);
  assert.deepEqual([pipelined.requested(1n, 3200), pipelined.requested(2n, 3210)], [100, 90]);
  const waiting = stream(10);
  assert.equal(waiting.requested(1n, 3200), 100);
  waiting.renewed(1n, 10, { requestedMs: 3200, nowMs: 3250 });
  assert.equal(waiting.requested(2n, 3251), 0);
});

test("the next renewal is that of the shortest lease that is still being renewed", () => {
  const times = stream(9);
  times.renewed(3n, 60, { requestedMs: 100, nowMs: 100 });
  times.renewed(4n, 0, { requestedMs: 200, nowMs: 200 });
  assert.deepEqual(
    [1000, 6000, 40_100].map((nowMs) => times.untilExpected(nowMs)),
    [5000, 34_100, Infinity],
  );
});
