// The judge of the simulated autopilot must find each planted bug.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hunt } from "../../sim/mutants/hunt.ts";
import { autopilotMutants } from "../../sim/mutants/mutants-autopilot.ts";

for (const mutant of autopilotMutants) {
  test(`the judge finds that ${mutant.about}`, () => {
    assert.notEqual(hunt(mutant, 100).seeds, undefined);
  });
}
