// The simulator: fresh seeds, replay, and a few planted bugs that must be caught.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { byTier, firstUnlessLong, isLong } from "../tier.ts";
import { hunt } from "../../sim/mutants/hunt.ts";
import { mutantNamed } from "../../sim/mutants/mutant-hook.ts";
import type { Plan } from "../../sim/plan.ts";
import { runPlan } from "../../sim/run.ts";
import { planFrom } from "../../sim/swarm.ts";
import { assertSeedsHold, simulate } from "./simulate.ts";

/** Other seeds: SIM_FROM=1000 node --test test/sim/smoke.test.ts */
const firstSeed = Number(process.env["SIM_FROM"] ?? 1);
const seedCount = Number(process.env["SIM_SEEDS"] ?? 1);

test("a seed gives the same run, in this process and in another", async () => {
  for (const seed of firstUnlessLong(1, [2, 3, 12])) {
    const seconds = byTier(8, 20);
    const plan = planFrom({ seed, seconds });
    const first = runPlan(plan);
    assert.equal(first.violation, undefined);
    assert.equal(runPlan(plan).hash, first.hash);
    const { text } = await simulate("--seed", String(seed), "--seconds", String(seconds));
    assert.match(text, new RegExp(`seed ${seed} holds; hash ${first.hash}`));
  }
  assert.notEqual(
    runPlan(planFrom({ seed: 2, seconds: 5 })).hash,
    runPlan(planFrom({ seed: 4, seconds: 5 })).hash,
  );
});

test("a plan saved as JSON gives the same run as its seed", () => {
  const plan = planFrom({ seed: 7, seconds: 15 });
  const kept = JSON.parse(JSON.stringify(plan)) as Plan;
  assert.equal(runPlan(kept).hash, runPlan(plan).hash);
});

const plans = join(import.meta.dirname, "plans");

for (const file of readdirSync(plans)) {
  const name = basename(file, ".json");
  const path = join(plans, file);
  test(`the plan that found ${name} holds`, () => {
    const { violation } = runPlan(JSON.parse(readFileSync(path, "utf8")) as Plan);
    assert.equal(violation, undefined);
  });
  if (file !== "unwritten-database-is-not-sent.json" && !isLong) continue;
  test(`the plan that found ${name} breaks with the bug planted again`, async () => {
    const { code, text } = await simulate("--mutant", name, "--plan", path, "--brief");
    assert.equal(code, 1, text);
  });
}

// These test the simulator itself.
for (const [name, seedsMax] of firstUnlessLong(0, [
  ["acknowledge-before-sync", 20],
  ["read-before-applied", 20],
  ["no-directory-sync-after-rename", 40],
  ["tombstone-dropped-at-compaction", 40],
  ["commit-on-one-disk", 20],
] as const)) {
  test(`the planted bug ${name} is caught within ${seedsMax} seeds`, () => {
    const { seeds, invariant } = hunt(mutantNamed(name), seedsMax);
    assert.ok(seeds !== undefined, `${name} lives`);
    console.log(`${name}: seed ${seeds} breaks "${invariant}"`);
  });
}

test(`seeds ${firstSeed} to ${firstSeed + seedCount - 1} violate no invariant in 100 s each`, async () => {
  await assertSeedsHold(firstSeed, seedCount);
});
