// Runs `npm run life` for a minute. That is enough for every task to run, and to find leaks of client
// state.
import assert from "node:assert/strict";
import { test } from "node:test";
import { growthOf, isGrowing } from "./growth.ts";
import { workloads } from "./workloads.ts";
import { runSoak } from "./life.ts";
import { tasks } from "./operator.ts";

test("only growth after the warm-up counts", () => {
  const grows = (values: number[]): boolean => isGrowing(growthOf(values)!, 10);
  const line = (next: (at: number) => number): number[] =>
    Array.from({ length: 40 }, (_, at) => next(at));
  assert.equal(grows(line((at) => 100 + 10 * at)), true);
  assert.equal(grows(line((at) => Math.min(100 * at, 900))), false, "it has warmed up");
  assert.equal(grows(line((at) => (at < 20 ? 1 : 9))), false, "chance");
  assert.equal(growthOf([1, 2, 3]), undefined);
});

test("varied clients and a busy operator leak nothing", async (context) => {
  const { done } = await runSoak(60_000, (line) => context.diagnostic(line));
  for (const [name, count] of done) context.diagnostic(`${name}: ${count} times`);
  for (const name of [...Object.keys(workloads), "is killed", ...Object.keys(tasks)]) {
    assert.ok((done.get(name) ?? 0) > 0, `"${name}" was done`);
  }
});
