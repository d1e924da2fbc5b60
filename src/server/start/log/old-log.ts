// Keeps the log entries that an older etcd has applied from being applied again by our rules.
//
// etcd 3.5 and 3.6 accept some requests that we refuse (release/apply-differences.ts), so a member that
// replayed their log would get other data than its peers. A start therefore drops the applied entries from
// memory and asks for a snapshot. A member that needs those entries then gets the database instead.
import { emptyBytes } from "../../../base/index.ts";
import type { ClusterRecords } from "../../../core/apply/index.ts";
import { type Disk, DiskError } from "../../../io/host/index.ts";
import { readSnapFile, readV2Store } from "../../../io/snap/index.ts";
import { isEntryOfOldCluster, isOldClusterVersion } from "../../../offline/inspect/index.ts";
import type { Booted } from "../../member/index.ts";

/**
 * Whether the log may contain entries from a cluster of etcd 3.5 or 3.6. The database's version
 * alone does not show that, because the log keeps such entries for a while after an upgrade.
 */
export function hasOldEntries(
  { storage, snapshotIndex: index }: Booted,
  records: ClusterRecords,
  { disk, snapDirectory }: { readonly disk: Disk; readonly snapDirectory: string },
): boolean {
  if (isOldClusterVersion(records.clusterVersion())) return true;
  if (storage.lastIndex() === index) return false;
  try {
    const snapshot = readSnapFile(disk, snapDirectory, { index, term: storage.term(index)! });
    if (isOldClusterVersion(snapshot && readV2Store(snapshot)?.clusterVersion)) return true;
  } catch (error) {
    // A start does not need this file, and an extra snapshot does no harm.
    if (error instanceof DiskError) return true;
    throw error;
  }
  return storage.entries(index + 1, storage.lastIndex() + 1, Infinity)!.some(isEntryOfOldCluster);
}

/**
 * Drops the entries that the database already contains from the in-memory log, and requests a
 * snapshot. It writes nothing, so after a crash before that snapshot, the next start does the same.
 */
export function dropAppliedEntries(booted: Booted, records: ClusterRecords): Booted {
  const { storage } = booted;
  const { hardState } = storage.initialState();
  if (hardState === undefined) return booted;
  const applied = records.consistentIndex();
  // The commit index is not synced, so after a crash it can be lower than the applied index.
  const isLogged = storage.term(applied) === records.term();
  const index = isLogged ? applied : Math.min(applied, hardState.commit, storage.lastIndex());
  if (index <= booted.snapshotIndex) return { ...booted, needsSnapshot: applied > 0 };
  storage.setHardState({ ...hardState, commit: Math.max(hardState.commit, index) });
  storage.createSnapshot(index, undefined, emptyBytes);
  storage.compact(index);
  return { ...booted, snapshotIndex: index, needsSnapshot: true };
}
