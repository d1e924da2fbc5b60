// A model test of a backup's life. `npm run sim -- --backup` runs more random ones, and counts the refusals.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lives, runLife } from "../../sim/backup/lives.ts";

for (const [name, story] of Object.entries(lives))
  test(`restores are exact or refused for a true reason when ${name}`, async () =>
    assert.ok((await runLife(1, story)).restored > 0));

// A clock jumps long after a change of users in seed 43, and just before a lag in seed 63.
// In seed 61, a writer repeats one upload throughout an outage.
for (const seed of [1, 8, 13, 17, 33, 38, 43, 61, 63, 92])
  test(`ordinary moments are restored in the random life of seed ${seed}`, async (t) => {
    const tally = await runLife(seed);
    t.diagnostic(JSON.stringify(tally));
    assert.ok(tally.ordinary > 0);
  });
