// The simulator's main search. `npm run sim -- --seed N` repeats a seed, and shows its last events.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runPlan } from "../../sim/run.ts";
import { planFrom } from "../../sim/swarm.ts";
import { seedsFrom } from "../seed.ts";

for (const seed of seedsFrom(1, { count: 50 })) {
  test(`seed ${seed} violates no invariant`, () => {
    assert.ifError(runPlan(planFrom({ seed })).violation);
  });
}
