import assert from "node:assert/strict";
import { test } from "node:test";
import { lines } from "./table.ts";

test("a line has each server's median and spread, and names a server without a run", () => {
  const runsOf = (...values: number[]) => values.map((cpu) => ({ cpu, failed: 0 }));
  const runs = new Map([
    ["etcd", runsOf(300, 100, 200)],
    ["Quorate", runsOf(100)],
    ["baseline", runsOf()],
  ]);
  assert.deepEqual(lines("idle", runs), [
    "| idle | cpu | 200 (100–300) | 100 | not measured | 0.50 |",
    "|  | failed | 0 | 0 | not measured |  |",
  ]);
});
