import assert from "node:assert/strict";
import { test } from "node:test";
import { DeadlineHeap } from "./deadline-heap.ts";

test("deadlines of removed subjects are swept early, and the rest stay in order", () => {
  const deadlines = new DeadlineHeap<number>();
  const there = new Set<number>();
  const isThere = (subject: number): boolean => there.has(subject);
  for (let subject = 0; subject < 10_000; subject++) {
    there.add(subject);
    deadlines.add(subject, (subject * 7919) % 10_007);
    if (subject % 10 === 0) continue;
    there.delete(subject);
    deadlines.ended(isThere);
    assert.ok(deadlines.size <= 2 * there.size + 64, "never more than as much again");
  }
  let beforeMs = -1;
  let seen = 0;
  for (let next = deadlines.pop(); next !== undefined; next = deadlines.pop()) {
    assert.ok(next.atMs >= beforeMs);
    beforeMs = next.atMs;
    if (isThere(next.subject)) seen++;
  }
  assert.equal(seen, 1000);
});
