// Authors in whole clusters, with all faults of the main search. `AuthorChecks` compares them with the oracle.
import { planTokens } from "../load/auth-load.ts";
import type { Fault, Plan } from "../plan.ts";
import { type RunResult, runPlan } from "../run.ts";
import { planFrom } from "../swarm.ts";

/** A plan with auth, whose members record authors. In every fourth seed, files are damaged too. */
function planWithAuthors(seed: number, members: number): Plan {
  let seedWithAuth = seed;
  while (planTokens(seedWithAuth) === undefined) seedWithAuth += 1000;
  const plan = planFrom({ seed: seedWithAuth, members, seconds: 30, damage: seed % 4 === 0 });
  return { ...plan, cluster: { ...plan.cluster, recordsAuthors: true } };
}

export const runAuthorsCluster = (seed: number, members: number): RunResult =>
  runPlan(planWithAuthors(seed, members));

/** Stops each of three members in turn, with a log that is too short to catch up from. */
export function runAuthorsReboots(seed: number): RunResult {
  const plan = planWithAuthors(seed, 3);
  const gapMs = Math.floor(plan.healAtMs / 4);
  const faults = [0, 1, 2].map((member): Fault => ({
    kind: "stop",
    member,
    atMs: (member + 1) * gapMs,
    ms: Math.floor(gapMs / 2),
  }));
  const cluster = { ...plan.cluster, snapshotCount: 5, catchUpEntries: 2 };
  return runPlan({ ...plan, cluster, faults });
}
