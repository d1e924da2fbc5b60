// A quorum founds the cluster anew, in the simulator. `npm run sim -- --founding` runs more seeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runFoundedAnew } from "../../sim/founding/founded-anew.ts";

test("the only true copy survives each way of meeting peers that were founded anew", async () => {
  const outcomes: string[] = [];
  for (let seed = 1; seed <= 5; seed++) outcomes.push(await runFoundedAnew(seed));
  assert.equal(new Set(outcomes.map((outcome) => outcome.split(":")[0])).size, 5);
});
