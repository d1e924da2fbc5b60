// Planted bugs that test the simulator's checks. Each replaces one snippet of one source file.
// `npm run sim -- --hunt all` reports how many seeds each survives.
//
// These bugs are left out, because a second defence hides them:
// - A vote is sent before it is saved. The member holds every message while a term or vote is on its way to the disk.
// - The autopilot promotes a learner at once. The leader refuses a learner that lacks a tenth of the log.
// - A stale storage acknowledgement is accepted. Acknowledgements from an earlier term are dropped first.
// - A torn end of the log is not cleared. The next reader finds and repairs it.
// - After a start, the revision is that of the newest record. Compaction keeps a tombstone at its own revision.
// - A watch below the compacted revision is not ended where it joins. It is ended where compaction passes it.
import type { Mutant } from "./mutant.ts";
import { authMutants } from "./mutants-auth.ts";
import { authorMutants } from "./mutants-authors.ts";
import { autopilotMutants } from "./mutants-autopilot.ts";
import { backupMutants } from "./mutants-backup.ts";
import { cancellationMutants } from "./mutants-cancellation.ts";
import { catchUpMutants } from "./mutants-catch-up.ts";
import { centreMutants } from "./mutants-centre.ts";
import { earlyCommitMutants } from "./mutants-early-commit.ts";
import { fullDiskMutants } from "./mutants-full-disk.ts";
import { foundingMutants, healingMutants } from "./mutants-healing.ts";
import { leaseMutants } from "./mutants-leases.ts";
import { loadMutants } from "./mutants-load.ts";
import { operatorMutants } from "./mutants-operator.ts";
import { raftMutants } from "./mutants-raft.ts";
import { rafthttpMutants } from "./mutants-rafthttp.ts";
import { stepMutants } from "./mutants-steps.ts";
import { storageMutants } from "./mutants-storage.ts";

export const mutants: readonly Mutant[] = [
  ...raftMutants,
  ...earlyCommitMutants,
  ...catchUpMutants,
  ...storageMutants,
  ...leaseMutants,
  ...authMutants,
  ...authorMutants,
  ...rafthttpMutants,
  ...stepMutants,
  ...healingMutants,
  ...foundingMutants,
  ...backupMutants,
  ...autopilotMutants,
  ...operatorMutants,
  ...loadMutants,
  ...cancellationMutants,
  ...fullDiskMutants,
  ...centreMutants,
];
