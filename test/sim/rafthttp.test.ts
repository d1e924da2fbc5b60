// The simulator with the real transport between its members: fresh seeds, replay, and planted bugs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { byTier, firstUnlessLong } from "../tier.ts";
import { hunt } from "../../sim/mutants/hunt.ts";
import { mutantNamed } from "../../sim/mutants/mutant-hook.ts";
import { runPlan } from "../../sim/run.ts";
import { planFrom } from "../../sim/swarm.ts";
import { assertSeedsHold } from "./simulate.ts";

/** Other seeds: SIM_BYTES_FROM=1000 node --test test/sim/rafthttp.test.ts */
const firstSeed = Number(process.env["SIM_BYTES_FROM"] ?? 3);
const seedCount = Number(process.env["SIM_BYTES_SEEDS"] ?? 1);

test(`seeds ${firstSeed} to ${firstSeed + seedCount - 1} pass over byte streams`, async () => {
  const seconds = `${byTier(40, 100)}`;
  await assertSeedsHold(firstSeed, seedCount, "--transport", "rafthttp", "--seconds", seconds);
});

test("over byte streams a seed gives the same run, also from its plan as JSON", () => {
  const plan = planFrom({ seed: 3, members: 3, seconds: byTier(4, 12), transport: "rafthttp" });
  const first = runPlan(plan);
  assert.equal(first.violation, undefined);
  assert.equal(runPlan(JSON.parse(JSON.stringify(plan)) as typeof plan).hash, first.hash);
});

// These test the simulator itself.
for (const [name, seedsMax] of firstUnlessLong(0, [
  ["lost-stream-not-reported", 10],
  ["split-frame-loses-the-rest", 10],
] as const)) {
  test(`the planted bug ${name} is caught within ${seedsMax} seeds`, () => {
    const { seeds, invariant } = hunt(mutantNamed(name), seedsMax);
    assert.ok(seeds !== undefined, `${name} lives`);
    console.log(`${name}: seed ${seeds} breaks "${invariant}"`);
  });
}
