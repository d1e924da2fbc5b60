// Refuses to start a restored database on a log that is not its own, before anything is written.
//
// A restore writes a database and a log. If its --wal-dir differs from the member's, the member
// finds the old cluster's log, or none. It would replay the old writes into the restored data, or
// the autopilot would set the database aside. A database does not record which log belongs to it,
// so a mismatch can be proved only in these cases:
//
// - It has not run since its restore, and does not list the log's member.
// - It has not run since its restore, and the log has gone on without the snapshot that every
//   restore writes.
// - It lists the member of an unused log in member/wal, and not that of the log in --wal-dir.
//
// In general, a database need not list its member: one that joins replays the entries from before
// its addition.
import { join } from "node:path";
import { emptyBytes, type Id64, id64Hex } from "../../../base/index.ts";
import { ClusterRecords } from "../../../core/apply/index.ts";
import { FileBackend } from "../../../io/backend/index.ts";
import { type Disk, existsOn } from "../../../io/host/index.ts";
import { readIdentity, readWal, validSnapshotEntries, walExists } from "../../../io/wal/index.ts";
import { type StartConfig, walDirectoryOf } from "../start-deps.ts";

interface MemberFiles {
  readonly disk: Disk;
  readonly dataDirectory: string;
  readonly walDirectory: string;
  readonly hasAutopilot: boolean;
}

interface Database {
  readonly ids: readonly Id64[];
  readonly removedIds: readonly Id64[];
  /** It holds data, but no entry beyond those that add its members. Only a restore makes that. */
  readonly isJustRestored: boolean;
}

/**
 * Throws if the log is proved not to be the database's. The caller holds the lock of the data directory, because a
 * restore that is still running has not put its database there yet.
 */
export function checkRestoredLog(config: StartConfig, disk: Disk): void {
  const [{ dataDirectory }, walDirectory] = [config, walDirectoryOf(config)];
  const files = { disk, dataDirectory, walDirectory, hasAutopilot: config.autopilot !== undefined };
  let problem: string | undefined;
  try {
    // A repair replaces both, one after the other.
    if (!existsOn(disk, join(dataDirectory, "member/repair"))) problem = problemOf(files);
  } catch {
    // Files that are locked or damaged prove nothing. The start then waits for them, repairs or reports them.
  }
  if (problem === undefined) return;
  const inside = join(dataDirectory, "member/wal");
  const remedy =
    inside !== walDirectory && walExists(disk, inside)
      ? `The matching log is in ${inside}: move it to ${walDirectory}, replacing what is there`
      : `Start with the --wal-dir that was used for the restore, or move both directories aside and restore again with --wal-dir ${walDirectory}`;
  throw new Error(`the database in ${dataDirectory} ${problem}. Nothing was changed. ${remedy}`);
}

function problemOf(files: MemberFiles): string | undefined {
  const { disk, dataDirectory, walDirectory } = files;
  const path = join(dataDirectory, "member/snap/db");
  if ((disk.stat(path)?.size ?? 0) === 0) return undefined;
  const { ids, removedIds, isJustRestored } = readDatabase(disk, path);
  // Without the autopilot, such a member begins a log by its flags, as Go's etcd does.
  if (!walExists(disk, walDirectory))
    return isJustRestored && files.hasAutopilot
      ? `was restored, but there is no log in ${walDirectory}`
      : undefined;
  const wal = { disk, directory: walDirectory };
  const owner = readIdentity(wal);
  if (owner === undefined) return undefined;
  const foreign = `does not belong to the log in ${walDirectory}`;
  if (ids.includes(owner.id)) {
    if (!isJustRestored) return undefined;
    const snapshots = validSnapshotEntries(wal).map(({ index }) => index);
    // The beginning of a long log is purged.
    if (snapshots[0] !== 0 || snapshots.includes(ids.length)) return undefined;
    const hasGoneOn =
      snapshots.length > 1 || readWal(wal, { index: 0, term: 0 }).hardState.commit > ids.length;
    return hasGoneOn ? `${foreign}, which is from before the restore` : undefined;
  }
  const unused = readIdentity({ disk, directory: join(dataDirectory, "member/wal") });
  const hasOtherLog =
    unused !== undefined && unused.clusterId !== owner.clusterId && ids.includes(unused.id);
  if (!isJustRestored && (!hasOtherLog || removedIds.includes(owner.id))) return undefined;
  return `${foreign}, which belongs to member ${id64Hex(owner.id)} in cluster ${id64Hex(owner.clusterId)}`;
}

function readDatabase(disk: Disk, path: string): Database {
  const backend = FileBackend.open({ disk, path, readOnly: true, onFailure: () => {} });
  try {
    const records = new ClusterRecords(backend);
    const members = records.members();
    let hasKeys = false;
    const isAtBootstrap =
      records.term() === 1 &&
      records.consistentIndex() === members.length &&
      members.every(({ clientUrls }) => clientUrls.length === 0);
    if (isAtBootstrap) backend.visit("key", emptyBytes, undefined, () => !(hasKeys = true));
    const ids = members.map(({ id }) => id);
    return { ids, removedIds: records.removedIds(), isJustRestored: hasKeys };
  } finally {
    backend.close();
  }
}
