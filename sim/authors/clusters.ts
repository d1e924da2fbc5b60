// Authors in whole clusters, with all faults of the main search. `AuthorChecks` compares them with the oracle.
import { planTokens } from "../load/auth-load.ts";
import { type RunResult, runPlan } from "../run.ts";
import { planFrom } from "../swarm.ts";

/** Runs a plan with auth, whose members record authors. In every fourth seed, files are damaged too. */
export function runAuthorsCluster(seed: number, members: number): RunResult {
  let seedWithAuth = seed;
  while (planTokens(seedWithAuth) === undefined) seedWithAuth += 1000;
  const plan = planFrom({ seed: seedWithAuth, members, seconds: 30, damage: seed % 4 === 0 });
  return runPlan({ ...plan, cluster: { ...plan.cluster, recordsAuthors: true } });
}
