// The simulator's main search. `npm run sim -- --seed N` repeats a seed, and shows its last events.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Damage, Fault, Plan, PlannedAction, PlannedOp } from "../../sim/plan.ts";
import { type RunResult, runPlan } from "../../sim/run.ts";
import { planFrom } from "../../sim/swarm.ts";
import { scaledPlanFrom } from "../../sim/thresholds.ts";
import { runsBulk, sampleOr } from "../support/bulk.ts";
import { seedOr, seedsFrom } from "../support/seed.ts";

/** A new kind does not compile until it is listed here. */
const kinds: Readonly<Record<Fault["kind"] | PlannedAction["kind"], true>> = {
  crash: true,
  stop: true,
  "crash all": true,
  pause: true,
  partition: true,
  "isolate leader": true,
  "pause leader": true,
  "slow link": true,
  reset: true,
  "slow disk": true,
  "disk error": true,
  "full disk": true,
  "clock rate": true,
  "wall jump": true,
  damage: true,
  transfer: true,
  defragment: true,
  learner: true,
  auth: true,
  put: true,
  range: true,
  delete: true,
  txn: true,
  compact: true,
  grant: true,
  revoke: true,
  renew: true,
};

/** Damage, early commit, tiny log files and a history of single keys, are options that few or no seeds draw by themselves. */
const searches = [
  ...seedsFrom(1, { count: sampleOr(16, 50) }).map((seed) => ({ seed })),
  ...seedsFrom(1, { count: sampleOr(1, 3) }).map((seed) => ({ seed, damage: true })),
  ...seedsFrom(1, { count: sampleOr(3, 20) }).map((seed) => ({ seed, earlyCommit: true })),
  ...seedsFrom(1, { count: sampleOr(1, 3) }).map((seed) => ({
    seed,
    earlyCommit: true,
    damage: true,
  })),
  ...seedsFrom(1, { count: sampleOr(3, 20) }).map((seed) => ({ seed, catchUp: true })),
  ...seedsFrom(1, { count: sampleOr(1, 5) }).map((seed) => ({ seed, catchUp: true, damage: true })),
  ...seedsFrom(100, { count: 1 }).map((seed) => ({ seed, registers: true })),
  // A paused leader commits and is deposed in one event.
  { seed: 20270160, earlyCommit: true },
];

/** A member loses data that it has synced, and nothing else goes wrong. Only a repair brings it back. */
function forcingRepair(seed: number, harm: Pick<Damage, "file" | "how">): Plan {
  const fault: Fault = { atMs: 3000, kind: "damage", member: 0, when: "killed", ms: 20, ...harm };
  return { ...planFrom({ seed, damage: true, seconds: 6 }), faults: [fault] };
}

/** Every member gets a put, and all are killed while they sync it. The leader's put survives. */
function forcingUnanswered(seed: number): Plan {
  const plan = planFrom({ seed, members: 3, registers: true, seconds: 12 });
  const members = [0, 1, 2];
  const puts = members.map((member): PlannedOp => {
    const action = { kind: "put", key: "k00", value: `unanswered${member}` } as const;
    return { atMs: 6010, client: 100 + member, member, action };
  });
  const slowDisks = members.map((member): Fault => ({
    atMs: 6000,
    kind: "slow disk",
    member,
    syncMs: 300,
    ms: 1000,
  }));
  return {
    ...plan,
    ops: [...plan.ops, ...puts].toSorted((a, b) => a.atMs - b.atMs),
    faults: [...slowDisks, { atMs: 6100, kind: "crash all", power: false, ms: 300 }],
  };
}

/** Few seeds meet these events by chance, and any change of timing could take them away. */
const forcing: Readonly<Record<string, (seed: number) => Plan>> = {
  "a repair of a lost log": (seed) => forcingRepair(seed, { file: "log", how: "lost file" }),
  "a repair of a short database": (seed) =>
    forcingRepair(seed, { file: "database", how: "cut short" }),
  "a write without an answer": forcingUnanswered,
};

const advice =
  "This need not be a fault of the product: no run has met these. If your change was not meant to end " +
  "them, add a plan that forces each to `forcing` in test/sim/seeds.test.ts. Do not look for a lucky seed.";

test("the seeds violate no invariant, and together meet every kind of fault and call", async (t) => {
  const runs: RunResult[] = [];
  const check = (name: string, plan: () => Plan): Promise<void> =>
    t.test(name, () => {
      const run = runPlan(plan());
      runs.push(run);
      assert.ifError(run.violation);
    });
  for (const options of searches)
    await check(JSON.stringify(options), () => scaledPlanFrom(options));
  for (const [what, planOf] of Object.entries(forcing)) {
    for (const seed of sampleOr([0], [0, 1, 2]).map((at) => seedOr(1) + at))
      await check(`${what}, seed ${seed}`, () => planOf(seed));
  }
  // Only all seeds together meet every kind.
  if (!runsBulk) return;
  // The counts show effects, such as watch events, installed snapshots and repairs.
  const met = [...Object.keys(kinds), ...Object.keys(runs[0]!.counts)].map((name) => ({
    name,
    runs: runs.filter((run) => run.kinds.includes(name) || (run.counts[name] ?? 0) > 0).length,
  }));
  const rarest = met.toSorted((a, b) => a.runs - b.runs).slice(0, 5);
  t.diagnostic(
    `met by the fewest runs: ${rarest.map((one) => `${one.name} ${one.runs}`).join(", ")}`,
  );
  const unmet = met.filter((one) => one.runs === 0).map(({ name }) => name);
  assert.ok(unmet.length === 0, `unmet: ${unmet.join(", ")}. ${advice}`);
});
