import assert from "node:assert/strict";
import { test } from "node:test";
import { MemberSnapshotPace, SnapshotPace } from "./snapshot-pace.ts";

test("a copy pauses after each piece until nothing was applied for 50 ms", () => {
  const member = { appliedIndex: 7 };
  let now = 1000;
  const pace = new SnapshotPace(() => member, { nowMs: () => now });
  assert.equal(pace.pauseMs(), 0);
  member.appliedIndex++;
  assert.equal(pace.pauseMs(), 2);
  now += 49;
  assert.equal(pace.pauseMs(), 2, "between two bursts of writes");
  now += 1;
  assert.equal(pace.pauseMs(), 0);
  member.appliedIndex++;
  assert.equal(pace.pauseMs(), 2);
});

test("a snapshot for a member pauses in proportion to the writes, and not for long after a burst", () => {
  const member = { appliedIndex: 7 };
  const pace = new MemberSnapshotPace(() => member);
  const pausedMs = (writesPerPiece: number): number => {
    let sumMs = 0;
    for (let piece = 0; piece < 100; piece++) {
      member.appliedIndex += writesPerPiece;
      sumMs += pace.pauseMs();
    }
    return sumMs;
  };
  assert.deepEqual([0, 1, 1000, 0, 0].map(pausedMs), [0, 50, 200, 48, 0]);
});
