// The simulator's main search. `npm run sim -- --seed N` repeats a seed, and shows its last events.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Fault, PlannedAction } from "../../sim/plan.ts";
import { type RunResult, runPlan } from "../../sim/run.ts";
import { planFrom } from "../../sim/swarm.ts";
import { seedsFrom } from "../seed.ts";

/** A new kind does not compile until it is listed here. */
const kinds: Readonly<Record<Fault["kind"] | PlannedAction["kind"], true>> = {
  crash: true,
  stop: true,
  "crash all": true,
  pause: true,
  partition: true,
  "isolate leader": true,
  "pause leader": true,
  "slow link": true,
  reset: true,
  "slow disk": true,
  "disk error": true,
  "clock rate": true,
  "wall jump": true,
  damage: true,
  transfer: true,
  defragment: true,
  learner: true,
  auth: true,
  put: true,
  range: true,
  delete: true,
  txn: true,
  compact: true,
  grant: true,
  revoke: true,
  renew: true,
};

/** Damage, and a history of single keys, are options that few or no seeds draw by themselves. */
const searches = [
  ...seedsFrom(1, { count: 50 }).map((seed) => ({ seed })),
  ...seedsFrom(1, { count: 3 }).map((seed) => ({ seed, damage: true })),
  ...seedsFrom(100, { count: 1 }).map((seed) => ({ seed, registers: true })),
];

test("the seeds violate no invariant, and together meet every kind of fault and call", async (t) => {
  const runs: RunResult[] = [];
  for (const options of searches) {
    await t.test(JSON.stringify(options), () => {
      const run = runPlan(planFrom(options));
      runs.push(run);
      assert.ifError(run.violation);
    });
  }
  const unmet = Object.keys(kinds).filter((kind) => !runs.some((run) => run.kinds.includes(kind)));
  // The counts show effects, such as watch events, installed snapshots and repairs.
  const zero = Object.keys(runs[0]!.counts).filter((name) =>
    runs.every(({ counts }) => counts[name] === 0),
  );
  assert.deepEqual({ unmet, zero }, { unmet: [], zero: [] });
});
