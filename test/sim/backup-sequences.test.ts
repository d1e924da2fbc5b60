// Sequences of mishaps around one store, in the simulator. `npm run sim -- --backup` runs more random ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runLosses } from "../../sim/backup/losses.ts";
import { runSequence, sequences } from "../../sim/backup/sequences.ts";

for (const [name, sequence] of Object.entries(sequences))
  test(`restores are right when ${name}`, async () =>
    assert.ok((await runSequence(1, sequence)) > 0));

// A clock jumps during a lag in seed 44, and twice in a row in seed 132.
for (const seed of [1, 21, 44, 132])
  test(`restores are right after the random sequence of seed ${seed}`, async () =>
    assert.ok((await runSequence(seed)) > 0));

for (const seed of [2, 9, 20])
  test(`losses are reported despite the copies and wrong clocks of seed ${seed}`, () =>
    runLosses(seed));

for (const seed of [16, 17, 36])
  test(`losses are reported across the cluster IDs of seed ${seed}`, () =>
    runLosses(seed, { changesId: true }));
