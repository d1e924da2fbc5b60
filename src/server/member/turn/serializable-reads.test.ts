import assert from "node:assert/strict";
import { test } from "node:test";
import { SerializableReads } from "./serializable-reads.ts";

const follower = { isLeader: false, isStopped: false };

test("a follower reads after its next turn, and a leader at once", () => {
  let turns = 0;
  const member = { ...follower, wake: () => void turns++ };
  const hold = { isHeld: false };
  const reads = new SerializableReads(member, { hold });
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
