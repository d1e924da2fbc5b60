// Creates the data directories of a new cluster from a backup.
import { errorText, humanSize } from "../../base/index.ts";
import { type Disk, existsOn, parentDirectory, silentLog } from "../../io/host/index.ts";
import { checkRestore, defragmentFile, openBackend, restoreSnapshot } from "../../offline/index.ts";
import { Scratch } from "../scratch.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";
import { compact, lackOfRoom } from "./compaction.ts";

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
   * The cluster token. By default it is derived from the restored state and the bump, so members
   * that were restored to different states reject each other, and also the members of the old
   * cluster.
   */
  readonly token?: string | undefined;
  /** The members whose directories are made here. */
  readonly members: readonly NewMember[];
  /** Raises the revision by this amount, and marks all earlier ones as compacted. */
  readonly revisionBump?: number;
}

/**
 * Restores the members' data directories. Each ends up either complete and durable, or without a
 * member.
 */
export async function restoreCluster(
  context: RestoreContext,
  plan: Plan,
  cluster: NewCluster,
): Promise<Rebuilt> {
  const { disk } = context.host;
  for (const member of cluster.members)
    await checkRestore({ disk, ...cluster, ...member, initialClusterToken: "" });
  return await inScratch(context, async (folder, checked) => {
    const path = `${folder}/db`;
    const rebuilt = await rebuild(checked, plan, path);
    if (rebuilt.compaction !== undefined) {
      context.progress?.("compacting");
      await compactFile(disk, path, rebuilt.compaction);
    }
    const bump = cluster.revisionBump ? `+${cluster.revisionBump}` : "";
    await writeMembers(context, path, {
      ...cluster,
      token: cluster.token ?? `restored-${rebuilt.fingerprint}${bump}`,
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
  let lack: Error | undefined;
  const expect = (bytesMin: number, bytesMax: number): void => {
    lack = lackOfRoom(folder, freeBytes, bytesMax);
    if (freeBytes < bytesMin) throw lack;
  };
  try {
    return await work(folder, { ...context, expect });
  } catch (error) {
    // The early check is only a lower bound, because how much a compaction frees is not known in
    // advance.
    const isFull = /no space left on device|disk quota exceeded/.test(errorText(error));
    throw isFull && errorText(error).includes(folder) ? (lack ?? error) : error;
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

export async function writeMembers(
  { host, progress }: RestoreContext,
  snapshotPath: string,
  cluster: NewCluster & { token: string },
): Promise<void> {
  for (const member of cluster.members) {
    checkRoom(host.disk, member, host.disk.stat(snapshotPath)!.size);
    progress?.(`writing ${member.dataDirectory}`);
    const source = { snapshotPath, skipHashCheck: true, initialClusterToken: cluster.token };
    await restoreSnapshot({ ...host, ...cluster, ...member, ...source, log: silentLog });
  }
}

/** Completes the cluster's compaction, and defragments the file to release the freed pages. */
async function compactFile(disk: Disk, path: string, revision: number): Promise<void> {
  const backend = await openBackend({ disk, path, noSync: true });
  await compact(backend, revision).finally(() => backend.close());
  await defragmentFile({ disk, path, log: silentLog });
}
