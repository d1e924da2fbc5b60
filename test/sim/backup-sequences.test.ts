// Sequences of mishaps around one store, in the simulator. `npm run sim -- --backup` runs more random ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runLosses } from "../../sim/backup/losses.ts";
import { runSequence, sequences } from "../../sim/backup/sequences.ts";
import { sampleOr } from "../support/bulk.ts";

for (const [name, sequence] of Object.entries(sequences))
  test(`restores are right when ${name}`, async () =>
    assert.ok((await runSequence(1, sequence)) > 0));

// A clock jumps during a lag in seed 44, and twice in a row in seed 132. Seed 77 loses an object between
// two writers. A timeline begins on a wrong clock in 155, 164 and 202, and 281 has twins with their own users.
// In 173 and 232, users change just after the clock has returned.
const seeds = [1, 21, 44, 77, 132, 155, 164, 173, 202, 232, 281];
// A twin's snapshot lies in the timeline in 1004, 1174, 1231 and 1503, and twins cannot be compared in 1513
// and 1539. A change of users is lost in 1036 and 1397. A run begins on a wrong clock in 1092 and 1594,
// and at a saved snapshot in 1131. The end of a lease is lost in 1842. A merged object hides jumps in 1882.
// A restored lease expires in 2051, and two restored twins differ only in their users in 2130.
seeds.push(
  1004,
  1131,
  1397,
  1503,
  1882,
  ...sampleOr([], [1036, 1092, 1174, 1231, 1513, 1539, 1594, 1842, 2051, 2130]),
);
for (const seed of seeds)
  test(`restores are right after the random sequence of seed ${seed}`, async () =>
    assert.ok((await runSequence(seed)) > 0));

for (const seed of [2, 9, 20])
  test(`losses are reported despite the copies and wrong clocks of seed ${seed}`, () =>
    runLosses(seed));

for (const seed of [16, 17, 36])
  test(`losses are reported across the cluster IDs of seed ${seed}`, () =>
    runLosses(seed, { changesId: true }));
