import assert from "node:assert/strict";
import { test } from "node:test";
import { mostNodes } from "./search.ts";

test("the search ends within a tenth below the capacity, and never above it", async () => {
  for (const [capacity, found] of [
    [500, 0],
    [3500, 3000],
    [10_000, 10_000],
    [67_000, 65_000],
    [9e9, 300_000],
  ] as const) {
    const holds = (nodes: number): Promise<boolean> => Promise.resolve(nodes <= capacity);
    assert.equal(await mostNodes({ first: 10_000, most: 300_000 }, holds), found);
  }
});
