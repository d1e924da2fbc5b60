import assert from "node:assert/strict";
import { test } from "node:test";
import { median, quantile } from "./report.ts";

test("the median is the middle one, or lies between the two middle ones", () => {
  assert.equal(median([5, 1, 3]), 3);
  assert.equal(median([4, 1, 3, 2]), 2.5);
  assert.equal(median([7]), 7);
});

test("a quantile is one of the values, in numeric order", () => {
  const values = Array.from({ length: 1000 }, (_, at) => 1000 - at);
  assert.deepEqual(
    [0.5, 0.99, 0.999, 1].map((share) => quantile(values, share)),
    [500, 990, 999, 1000],
  );
});
