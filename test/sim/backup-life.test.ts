// A model test of a backup's life. `npm run sim -- --backup` runs more random ones, and counts the refusals.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lives, runLife } from "../../sim/backup/lives.ts";
import { sampleOr } from "../support/bulk.ts";

for (const [name, story] of Object.entries(lives))
  test(`restores are exact or refused for a true reason when ${name}`, async () =>
    assert.ok((await runLife(1, story)).restored > 0));

// A clock jumps long after a change of users in seed 43, and just before a lag in seed 63.
// In seed 61, a writer repeats one upload throughout an outage.
// From seed 1024 on, a writer's last upload has a wrong stamp.
const seeds = [
  1,
  8,
  13,
  17,
  33,
  38,
  43,
  61,
  63,
  92,
  1043,
  ...sampleOr([], [1024, 1027, 1038, 1041, 1072, 1075]),
];
for (const seed of seeds)
  test(`ordinary moments are restored in the random life of seed ${seed}`, async (t) => {
    const tally = await runLife(seed);
    t.diagnostic(JSON.stringify(tally));
    assert.ok(tally.ordinary > 0);
  });
