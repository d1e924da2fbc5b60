// Makes the data directories of a new cluster from a backup.
import { Store } from "../../core/mvcc/index.ts";
import { type Disk, silentLog } from "../../io/host/index.ts";
import {
  checkRestore,
  commitAll,
  defragmentFile,
  openBackend,
  restoreSnapshot,
} from "../../offline/index.ts";
import { Scratch } from "../scratch.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";

/** Compaction work between two commits, in about a microsecond per unit. */
const compactionBudget = 500_000;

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
   * Derived from the restored state and the bump by default. Members that were restored to different
   * states then refuse each other, and the members of the old cluster.
   */
  readonly token?: string | undefined;
  /** The members whose directories are made here. */
  readonly members: readonly NewMember[];
  /** Raises the revision by this amount, and marks all earlier ones as compacted. */
  readonly revisionBump?: number;
}

/** Each directory is either whole and durable, or holds no member. */
export async function restoreCluster(
  context: RestoreContext,
  plan: Plan,
  cluster: NewCluster,
): Promise<Rebuilt> {
  const { disk } = context.host;
  for (const member of cluster.members)
    await checkRestore({ disk, ...cluster, ...member, initialClusterToken: "" });
  return await inScratch(context, async (folder) => {
    const path = `${folder}/db`;
    const rebuilt = await rebuild(context, plan, path);
    if (rebuilt.compaction !== undefined) {
      context.progress?.("compacting");
      await compact(disk, path, rebuilt.compaction);
    }
    const bump = cluster.revisionBump ? `+${cluster.revisionBump}` : "";
    await writeMembers(context, path, {
      ...cluster,
      token: cluster.token ?? `restored-${rebuilt.fingerprint}${bump}`,
    });
    return rebuilt;
  });
}

/** Runs `work` in an empty folder, and empties it afterwards. */
export async function inScratch<Result>(
  context: RestoreContext,
  work: (folder: string) => Promise<Result>,
): Promise<Result> {
  using scratch = new Scratch(context.host.disk, context.scratchStem);
  scratch.clear();
  return await work(scratch.folder).finally(() => scratch.clear());
}

export async function writeMembers(
  { host, progress }: RestoreContext,
  snapshotPath: string,
  cluster: NewCluster & { token: string },
): Promise<void> {
  for (const member of cluster.members) {
    progress?.(`writing ${member.dataDirectory}`);
    const source = { snapshotPath, skipHashCheck: true, initialClusterToken: cluster.token };
    await restoreSnapshot({ ...host, ...cluster, ...member, ...source, log: silentLog });
  }
}

/** Repeats the cluster's compaction. With all history since the snapshot, the file could exceed the quota. */
async function compact(disk: Disk, path: string, revision: number): Promise<void> {
  const backend = await openBackend({ disk, path, noSync: true });
  try {
    const store = new Store(backend);
    store.compact(revision);
    while (!store.compactStep(compactionBudget)) await commitAll(backend);
    await commitAll(backend);
  } finally {
    backend.close();
  }
  await defragmentFile({ disk, path, log: silentLog });
}
