// Creates the data directories of a new cluster from a backup.
import { humanSize } from "../../base/index.ts";
import {
  type Disk,
  DiskError,
  existsOn,
  isOutOfSpace,
  parentDirectory,
  silentLog,
} from "../../io/host/index.ts";
import {
  checkRestore,
  createMovableFile,
  defragmentFile,
  openBackend,
  restoreSnapshot,
} from "../../offline/index.ts";
import { Scratch } from "../scratch.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";
import { compact, noSpaceError } from "./compaction.ts";

export interface NewMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly dataDirectory: string;
  readonly walDirectory?: string | undefined;
}

export interface NewCluster {
  /** `name=url,name=url` */
  readonly initialCluster: string;
  /**
   * The cluster token, which determines the cluster ID. The default is derived from the restored
   * state and `revisionBump`. Members then accept each other only if they were restored to the same
   * state, and they reject the members of the old cluster.
   */
  readonly token?: string | undefined;
  /** The members whose directories are made here. */
  readonly members: readonly NewMember[];
  /** Raises the revision by this amount, and marks all earlier ones as compacted. */
  readonly revisionBump?: number;
}

/**
 * Restores the members' data directories. After a failure or a crash, each of them is either
 * complete and durable, or has no `member` subdirectory.
 */
export async function restoreCluster(
  context: RestoreContext,
  plan: Plan,
  cluster: NewCluster,
): Promise<Rebuilt> {
  const { disk } = context.host;
  // Check the targets before the long download. The token is not known yet, and does not matter here.
  for (const member of cluster.members)
    await checkRestore({ disk, ...cluster, ...member, initialClusterToken: "" });
  return await inScratch(context, async (folder, checked) => {
    const path = `${folder}/db`;
    const last = cluster.members.at(-1);
    const isMovable = last !== undefined && createMovableFile({ disk, ...last }, path);
    const rebuilt = await rebuild(checked, plan, path);
    if (rebuilt.compaction !== undefined) {
      context.progress?.("compacting");
      await compactFile(disk, path, rebuilt.compaction);
    }
    const bump = cluster.revisionBump ? `+${cluster.revisionBump}` : "";
    await writeMembers(context, path, {
      ...cluster,
      token: cluster.token ?? `restored-${rebuilt.fingerprint}${bump}`,
      movedTo: isMovable ? last : undefined,
    });
    return rebuilt;
  });
}

/**
 * Runs `work` in an empty scratch folder, and empties it afterwards. The context that `work`
 * receives makes a rebuild fail early if the database cannot fit.
 */
export async function inScratch<Result>(
  context: RestoreContext,
  work: (folder: string, checked: RestoreContext) => Promise<Result>,
): Promise<Result> {
  using scratch = new Scratch(context.host.disk, context.scratchStem);
  const { disk, folder } = scratch;
  scratch.clear();
  const freeBytes = disk.freeBytes(folder);
  let spaceError: Error | undefined;
  // The rebuild calls this with the bounds of the database's size. The size is not known exactly,
  // because it depends on how much a compaction frees. So fail early only if even the lower bound
  // does not fit, and keep the error in case the disk fills up later. The error names the upper
  // bound, which is sure to be enough.
  const expect = (bytesMin: number, bytesMax: number): void => {
    spaceError = noSpaceError(folder, freeBytes, bytesMax);
    if (freeBytes < bytesMin) throw spaceError;
  };
  try {
    return await work(folder, { ...context, expect });
  } catch (error) {
    // If the scratch disk has filled up, report how much space is needed instead.
    const isFull =
      error instanceof DiskError && isOutOfSpace(error) && error.path.startsWith(folder);
    throw isFull ? (spaceError ?? error) : error;
  } finally {
    scratch.clear();
  }
}

function checkRoom(disk: Disk, { dataDirectory }: NewMember, bytes: number): void {
  let folder = dataDirectory;
  while (!existsOn(disk, folder)) folder = parentDirectory(folder);
  const missing = bytes - disk.freeBytes(folder);
  if (missing > 0)
    throw new Error(
      `${dataDirectory} needs ${humanSize(bytes)} for the database: ` +
        `free ${humanSize(missing)} more on that disk`,
    );
}

/** Each member gets a copy of the database, but `movedTo`, which must be the last, gets the file itself. */
export async function writeMembers(
  { host, progress }: RestoreContext,
  snapshotPath: string,
  cluster: NewCluster & { token: string; movedTo?: NewMember | undefined },
): Promise<void> {
  for (const member of cluster.members) {
    const movesSnapshot = member === cluster.movedTo;
    if (!movesSnapshot) checkRoom(host.disk, member, host.disk.stat(snapshotPath)!.size);
    progress?.(`writing ${member.dataDirectory}`);
    // The file is a database that was built here, and not a saved snapshot, so it does not end with
    // a hash. The backup's objects were checked as they were read.
    const source = { snapshotPath, skipHashCheck: true, initialClusterToken: cluster.token };
    await restoreSnapshot({
      ...host,
      ...cluster,
      ...member,
      ...source,
      movesSnapshot,
      log: silentLog,
    });
  }
}

/**
 * Applies a compaction that the backed-up cluster made after the snapshot, and which the rebuild
 * may have applied only in part. It then defragments the file to release the freed pages.
 */
async function compactFile(disk: Disk, path: string, revision: number): Promise<void> {
  const backend = await openBackend({ disk, path, noSync: true });
  await compact(backend, revision).finally(() => backend.close());
  await defragmentFile({ disk, path, log: silentLog });
}
