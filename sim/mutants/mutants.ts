// Planted bugs that test the simulator's checks. Each replaces one snippet of one source file.
// `npm run sim -- --hunt all` reports how many seeds each survives.
import type { Mutant } from "./mutant.ts";
import { authMutants } from "./mutants-auth.ts";
import { autopilotMutants } from "./mutants-autopilot.ts";
import { backupMutants } from "./mutants-backup.ts";
import { cancellationMutants } from "./mutants-cancellation.ts";
import { foundingMutants, healingMutants } from "./mutants-healing.ts";
import { leaseMutants } from "./mutants-leases.ts";
import { loadMutants } from "./mutants-load.ts";
import { raftMutants } from "./mutants-raft.ts";
import { rafthttpMutants } from "./mutants-rafthttp.ts";
import { stepMutants } from "./mutants-steps.ts";
import { storageMutants } from "./mutants-storage.ts";

export const mutants: readonly Mutant[] = [
  ...raftMutants,
  ...storageMutants,
  ...leaseMutants,
  ...authMutants,
  ...rafthttpMutants,
  ...stepMutants,
  ...healingMutants,
  ...foundingMutants,
  ...backupMutants,
  ...autopilotMutants,
  ...loadMutants,
  ...cancellationMutants,
];
