import assert from "node:assert/strict";
import { test } from "node:test";
import { keepAlive, type KeepaliveTimes } from "./keepalive.ts";
import { after, timeoutText } from "./timers.ts";

const daysMs = 86_400_000;

test("a deadline is written in eight digits, and never becomes shorter", () => {
  const texts = [0, 0.1, 20, 99_999_999, 100_000_000, 1e11, 1e13, 1e30].map(timeoutText);
  const expected = ["1m", "1m", "20m", "99999999m", "100000S", "1666667M", "2777778H", "99999999H"];
  assert.deepEqual(texts, expected);
});

test("a wait of months does not end at once", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let fired = 0;
  after(60 * daysMs, () => fired++);
  const cancel = after(60 * daysMs, () => assert.fail("it was cancelled"));
  const pass = (days: number): void => {
    for (let day = 0; day < days; day++) t.mock.timers.tick(daysMs);
  };
  pass(30);
  assert.equal(fired, 0);
  cancel();
  pass(29);
  assert.equal(fired, 0);
  pass(3);
  assert.equal(fired, 1);
});

/** A connection on which nothing happens but what the test does. */
function quietConnection(times: KeepaliveTimes) {
  const state = { nowMs: 0, received: 0, calls: 1, pings: [] as number[], isLost: false };
  let timer: { atMs: number; fn: () => void } | undefined;
  const { callBegan } = keepAlive(times, {
    after: (ms, fn) => {
      timer = { atMs: state.nowMs + ms, fn };
      return () => (timer = undefined);
    },
    received: () => state.received,
    hasCalls: () => state.calls > 0,
    ping: () => state.pings.push(state.nowMs),
    lost: () => (state.isLost = true),
  });
  const until = (ms: number): void => {
    while (timer !== undefined && timer.atMs <= ms) {
      const { atMs, fn } = timer;
      timer = undefined;
      state.nowMs = atMs;
      fn();
    }
    state.nowMs = ms;
  };
  return { state, until, callBegan };
}

test("a silent connection is pinged, never more often than every ten seconds", () => {
  const { state, until } = quietConnection({ timeMs: 1, timeoutMs: 5 });
  until(9_999);
  assert.deepEqual(state.pings, []);
  until(10_000);
  assert.deepEqual(state.pings, [10_000]);
  until(10_005);
  assert.ok(state.isLost);
});

test("nothing is pinged while bytes come in, nor while there is no call", () => {
  const { state, until } = quietConnection({ timeMs: 10_000, timeoutMs: 1000 });
  for (let second = 1; second <= 60; second++) {
    state.received++;
    until(second * 1000);
  }
  assert.deepEqual(state.pings, []);
  state.calls = 0;
  until(600_000);
  assert.deepEqual([state.pings, state.isLost], [[], false]);
});

test("a call that begins after a silence is followed by a ping at once", () => {
  const { state, until, callBegan } = quietConnection({ timeMs: 10_000, timeoutMs: 1000 });
  state.calls = 0;
  until(15_000);
  state.calls = 1;
  callBegan();
  callBegan();
  until(16_000);
  assert.deepEqual([state.pings, state.isLost], [[15_000], true]);
});
