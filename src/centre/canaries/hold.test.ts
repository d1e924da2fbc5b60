import assert from "node:assert/strict";
import { test } from "node:test";
import { type Hold, isComplete, type Reading, withReading } from "./hold.ts";

/** Reads once a second, and returns the second in which a hold of 15 s is complete. Undefined is no read. */
function passesAt(readingAt: (second: number) => Partial<Reading> | undefined): number {
  let hold: Hold | undefined;
  for (let second = 0; ; second++) {
    const reading = readingAt(second);
    if (reading === undefined) continue;
    const usual = { nowMs: second * 1000, term: 1, isGreen: true, followsFailedRead: false };
    hold = withReading(hold, { ...usual, ...reading });
    if (isComplete(hold, 15_000)) return second;
  }
}

test("a hold ends only when a machine that has died at its end would have shown", () => {
  assert.equal(
    passesAt(() => ({})),
    30,
  );
  assert.equal(
    passesAt((second) => ({ isGreen: second !== 10 })),
    41,
  );
});

test("a failed read, a gap and a new leader each delay a pass until the leases have run out", () => {
  assert.equal(
    passesAt((second) => ({ followsFailedRead: second === 29 })),
    47,
  );
  assert.equal(
    passesAt((second) => (second > 2 && second < 40 ? undefined : {})),
    58,
  );
  assert.equal(
    passesAt((second) => ({ term: second < 30 ? 1 : 2 })),
    48,
  );
  assert.equal(
    passesAt((second) => ({ term: second < 5 ? 1 : 2 })),
    30,
  );
});
