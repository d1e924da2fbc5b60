import assert from "node:assert/strict";
import { test } from "node:test";
import { lines } from "./table.ts";

test("the ratio is the median of the pairs' ratios, and not the ratio of the medians", () => {
  const pairOf = (first: number, second: number) =>
    [
      { cpu: first, failed: 0 },
      { cpu: second, failed: 0 },
    ] as const;
  assert.deepEqual(lines("idle", [pairOf(100, 90), pairOf(200, 100), pairOf(400, 320)]), [
    "| idle | cpu | 200 | 100 | 0.800 | 0.500–0.900 |",
    "|  | failed | 0 | 0 |  |  |",
  ]);
});
