// The simulated operator must find each planted bug, within the seeds that pass without it in `npm test`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hunt } from "../../sim/mutants/hunt.ts";
import { operatorMutants } from "../../sim/mutants/mutants-operator.ts";

for (const mutant of operatorMutants) {
  test(`the simulation finds that ${mutant.about}`, () => {
    const { seeds, invariant } = hunt(mutant);
    assert.notEqual(seeds, undefined, "the planted bug survived");
    assert.equal(invariant, mutant.invariant);
  });
}
