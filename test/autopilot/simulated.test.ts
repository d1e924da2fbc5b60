// The autopilot in the simulator, with faults and with members that hold different lists.
//   QUORATE_AUTOPILOT_SEEDS=500   so many seeds, from QUORATE_SEED, and every planted bug
import assert from "node:assert/strict";
import { test } from "node:test";
import { runAutopilotSeed } from "../../sim/autopilot/scenario.ts";
import { hunt } from "../../sim/mutants/hunt.ts";
import { autopilotMutants } from "../../sim/mutants/mutants-autopilot.ts";

const search = process.env["QUORATE_AUTOPILOT_SEEDS"];
const first = search === undefined ? 1 : Number(process.env["QUORATE_SEED"] ?? 1);

test("no second cluster is founded, no write is lost, and the wanted members remain", () => {
  let changes = 0;
  for (let seed = first; seed < first + Number(search ?? 4); seed++) {
    const { violation, counts } = runAutopilotSeed(seed);
    assert.equal(violation?.message, undefined, `npm run sim -- --autopilot --seed ${seed}`);
    assert.ok(counts.writes > 0, `seed ${seed} has acknowledged writes`);
    changes += counts.changes;
  }
  assert.ok(changes > 0);
});

for (const mutant of search === undefined ? [] : autopilotMutants) {
  test(`the judge finds that ${mutant.about}`, () => {
    assert.notEqual(hunt(mutant, 100).seeds, undefined);
  });
}
