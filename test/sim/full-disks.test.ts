import assert from "node:assert/strict";
import { test } from "node:test";
import { runFullDiskSeed } from "../../sim/full-disks/scenario.ts";
import { hunt } from "../../sim/mutants/hunt.ts";
import { fullDiskMutants } from "../../sim/mutants/mutants-full-disk.ts";
import { bulkTest } from "../support/bulk.ts";
import { scaled } from "../support/scale.ts";
import { seedOr } from "../support/seed.ts";

test("full disks fail only the requests in flight, while the other voters are a quorum with space", () => {
  const unmet = new Set(["successes", "inFlight", "refusals", "exits", "failedStarts"]);
  // Further seeds run until every case has been met.
  for (let at = 0; at < scaled(6, 150) || (unmet.size > 0 && at < 60); at++) {
    const seed = seedOr(1) + at;
    const { violation, counts } = runFullDiskSeed(seed);
    assert.equal(violation?.message, undefined, `npm run sim -- --full-disks --seed ${seed}`);
    for (const [name, count] of Object.entries(counts)) if (count > 0) unmet.delete(name);
  }
  assert.deepEqual([...unmet], []);
});

for (const mutant of fullDiskMutants) {
  bulkTest(`the planted bug ${mutant.name} is caught within 30 seeds`, () => {
    assert.match(hunt(mutant, 30).invariant, /full disk|a member that stays/);
  });
}
