// Rewrites a database's cluster records, so that a new cluster can start from it.
import { emptyBytes } from "../../base/index.ts";
import { ClusterRecords } from "../../core/apply/index.ts";
import { revisionKey, setScheduledCompaction } from "../../core/mvcc/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import type { Host, Log } from "../../io/host/index.ts";
import type { InitialMembers } from "../../io/initial-cluster/index.ts";
import { clearBucket, newestRevision, openBackend } from "../database-file.ts";
import { commitAll } from "../durability.ts";
import { firstTerm } from "./first-log.ts";

interface RewriteOptions extends Pick<Host, "disk"> {
  readonly log: Log;
  readonly revisionBump?: number;
}

/** Replaces the members, and sets the consistent index to the last bootstrap entry. */
export async function writeInitialMembers(
  { disk, log, revisionBump = 0 }: RewriteOptions,
  path: string,
  initial: InitialMembers,
): Promise<void> {
  const newest = revisionBump > 0 ? await newestRevision(disk, path) : 0;
  const backend = await openBackend({ disk, path, onlyGrows: true });
  try {
    log.info("Trimming membership information from the backend...");
    for (const bucket of ["members", "members_removed"] as const) clearBucket(backend, bucket);
    if (revisionBump > 0) bump(backend, newest, revisionBump, log);
    const records = new ClusterRecords(backend);
    for (const member of initial.members) records.saveMember(member);
    records.saveConsistentIndex(initial.members.length, firstTerm);
    await commitAll(backend);
  } finally {
    backend.close();
  }
}

/**
 * Skips over the lost revisions, so that clients cannot confuse new ones with them. Their watches get
 * "compacted".
 */
function bump(backend: FileBackend, newest: number, amount: number, log: Log): void {
  const revision = newest + amount;
  if (!Number.isSafeInteger(revision)) {
    throw new Error(`--bump-revision=${amount} is too large: revisions cannot exceed 2^53`);
  }
  log.info("bumping latest revision", {
    "latest-revision": newest,
    "bump-amount": amount,
    "new-latest-revision": revision,
  });
  backend.put("key", revisionKey(revision, 0), emptyBytes);
  log.info("marking revision compacted", { revision });
  setScheduledCompaction(backend, revision);
}
