import assert from "node:assert/strict";
import { test } from "node:test";
import { SerializableReads } from "./serializable-reads.ts";

const follower = { isLeader: false, isStopped: false, committedIndex: 5, appliedIndex: 5 };

test("a follower reads after its next turn, and a leader at once", () => {
  let turns = 0;
  const member = { ...follower, wake: () => void turns++ };
  const hold = { isHeld: false };
  const reads = new SerializableReads(member, {
    hold,
    clock: { after: () => assert.fail("no wait") },
  });
  const seen: string[] = [];
  reads.read(() => seen.push("first"));
  reads.read(() => {
    seen.push("second");
    reads.read(() => seen.push("behind it"));
  });
  assert.deepEqual([seen.length, turns], [0, 2]);
  reads.settle();
  assert.deepEqual(seen, ["first", "second"]);
  reads.settle();
  for (const one of ["isLeader", "isStopped"] as const) {
    member[one] = true;
    reads.read(() => seen.push(one));
    member[one] = false;
  }
  hold.isHeld = true;
  reads.read(() => seen.push("held up"));
  assert.deepEqual(seen.slice(2), ["behind it", "isLeader", "isStopped", "held up"]);
});

test("a follower waits for the commits it knew of, but not for a disk that hangs", () => {
  const member = { ...follower, wake: () => {} };
  const timers = new Set<() => void>();
  const after = (_ms: number, fire: () => void): (() => void) => {
    timers.add(fire);
    return () => void timers.delete(fire);
  };
  const reads = new SerializableReads(member, { clock: { after } });
  const seen: string[] = [];
  const turn = (read: string, committedIndex: number, appliedIndex: number): string => {
    reads.read(() => seen.push(read));
    Object.assign(member, { committedIndex, appliedIndex });
    reads.settle();
    return seen.splice(0).join();
  };
  assert.equal(turn("a", 6, 5), "");
  reads.settle();
  assert.equal(seen.length, 0, "a turn that applies nothing ends no wait");
  assert.equal(turn("b", 7, 6), "a", "later commits do not hold a read back");
  for (const fire of timers) fire();
  assert.deepEqual(seen.splice(0), ["b"]);
  assert.equal(turn("c", 8, 6), "c", "a member that lags answers at once");
  assert.equal(turn("d", 8, 8), "d");
  assert.equal(turn("e", 9, 8), "");
  member.isStopped = true;
  reads.settle();
  assert.deepEqual([seen, timers.size], [["e"], 0]);
});
