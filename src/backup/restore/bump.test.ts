import assert from "node:assert/strict";
import { test } from "node:test";
import type { Timeline } from "../archive/timeline.ts";
import { chooseBump } from "./bump.ts";

const [nowMs, minuteMs, yearMs] = [Date.UTC(2027, 5), 60_000, 365 * 86_400_000];

const timeline = (revision: number, timeMs: number): Timeline =>
  ({ newest: { revision }, lastWrite: { timeMs } }) as Timeline;

const beginning = (stored: Timeline[], timeMs: number, seen?: number): number =>
  10 + chooseBump(stored, 10, timeMs, seen);

test("a restore from a spare storage begins above an earlier restore from one with old timelines", () => {
  const first = beginning([timeline(5, nowMs - yearMs), timeline(2e9, nowMs)], nowMs);
  assert.ok(first > 3e9);
  assert.ok(beginning([timeline(10, nowMs)], nowMs + minuteMs) >= first + 6e6);
});

test("with a wrong clock, a restore still begins a billion above all that is known", () => {
  for (const timeMs of [0, nowMs, nowMs + 9000 * yearMs]) {
    for (const begins of [
      beginning([timeline(1e15, nowMs)], timeMs),
      beginning([timeline(10, nowMs)], timeMs, 1e15),
    ])
      assert.ok(begins >= 1e15 + 1e9 && begins < 1.1e15, String(begins));
  }
});

test("two restores from one store that is ahead of the clock begin at different revisions", () => {
  const stored = [timeline(1e15, nowMs)];
  assert.ok(beginning(stored, nowMs + 2 * minuteMs) >= beginning(stored, nowMs + minuteMs) + 6e6);
});
