// Makes a new member's directory from a snapshot (etcdutl's snapshot/v3_snapshot.go).
import { id64Hex, redactLogins } from "../../base/index.ts";
import type { Host, Log } from "../../io/host/index.ts";
import type { InitialMembers } from "../../io/initial-cluster/index.ts";
import { openDatabase } from "../database-file.ts";
import { assertSound } from "../soundness.ts";
import { checkFileType } from "../foreign-file.ts";
import { copySnapshot } from "./copy-snapshot.ts";
import { writeFirstLog } from "./first-log.ts";
import { moveSnapshot } from "./move-snapshot.ts";
import { Staging } from "./staging.ts";
import { writeInitialMembers } from "./restored-database.ts";
import { checkedInitialMembers, type InitialMemberOptions } from "./initial-members.ts";

export interface RestoreOptions extends InitialMemberOptions, Host {
  readonly log: Log;
  readonly snapshotPath: string;
  /** Must be missing or empty. */
  readonly dataDirectory: string;
  /** Default: `member/wal` in the data directory. It must not exist yet. */
  readonly walDirectory?: string | undefined;
  /** For a file copied from a data directory, which has no checksum. Its pages are checked instead. */
  readonly skipHashCheck?: boolean;
  /** Moves the file instead of copying it. It must come from `createMovableFile`, and have no checksum. */
  readonly movesSnapshot?: boolean;
  /** Raises the newest revision by this amount, and marks all up to it as compacted. */
  readonly revisionBump?: number;
  /** This is only logged, because we read files and never map them. */
  readonly initialMemoryMapBytes?: number;
  readonly progress?: (copied: number, total: number) => void;
}

/**
 * Creates the directories of one member. They end up either complete and durable, or absent.
 * Restore every member of a cluster from the same snapshot and `initialCluster`, each under its own
 * name.
 */
export async function restoreSnapshot(options: RestoreOptions): Promise<void> {
  const { disk, log, snapshotPath, dataDirectory } = options;
  const initial = await checkedInitialMembers(options);
  const walDirectory = options.walDirectory ?? `${dataDirectory}/member/wal`;
  checkFileType(disk, snapshotPath, "open");
  const staging = new Staging({ disk, dataDirectory, walDirectory });
  const fields = {
    path: snapshotPath,
    "wal-dir": walDirectory,
    "data-dir": dataDirectory,
    "snap-dir": `${dataDirectory}/member/snap`,
    "initial-memory-map-size": options.initialMemoryMapBytes ?? 0,
  };
  try {
    log.info("restoring snapshot", fields);
    await restoreInto(staging, options, initial);
    staging.commit();
  } catch (error) {
    staging.discard();
    throw error;
  }
  for (const { id, peerUrls, isLearner } of initial.members) {
    log.info("added member", {
      "cluster-id": id64Hex(initial.clusterId),
      "local-member-id": "0",
      "added-peer-id": id64Hex(id),
      "added-peer-peer-urls": peerUrls.map(redactLogins),
      "added-peer-is-learner": isLearner,
    });
  }
  log.info("restored snapshot", fields);
}

/**
 * Runs the checks of `restoreSnapshot` on the flags and the directories, without needing a
 * snapshot.
 */
export async function checkRestore(
  options: InitialMemberOptions & Pick<RestoreOptions, "disk" | "dataDirectory" | "walDirectory">,
): Promise<void> {
  const { disk, dataDirectory, walDirectory = `${dataDirectory}/member/wal` } = options;
  await checkedInitialMembers(options);
  new Staging({ disk, dataDirectory, walDirectory }).discard();
}

async function restoreInto(
  { snapDirectory, walDirectory }: Staging,
  options: RestoreOptions,
  initial: InitialMembers,
): Promise<void> {
  const { disk, snapshotPath, skipHashCheck = false } = options;
  // Open the snapshot before gigabytes are copied. Its first pages show whether it is truncated.
  (await openDatabase({ disk, path: snapshotPath, readOnly: true, isLocked: true })).close();
  const path = `${snapDirectory}/db`;
  const { progress } = options;
  if (options.movesSnapshot) await moveSnapshot(disk, snapshotPath, path);
  else {
    await copySnapshot({ disk, from: snapshotPath, to: path, skipHashCheck, progress });
    if (skipHashCheck) await assertSound({ disk, path, name: snapshotPath });
  }
  await writeInitialMembers(options, path, initial);
  await writeFirstLog({ ...options, initial, snapDirectory, walDirectory });
}
