// Proves a backup by restoring a member from it, and comparing its HashKV with the cluster's.
import { ClusterRecords } from "../../core/apply/index.ts";
import { AuthRecords } from "../../core/auth/index.ts";
import { type KeyValueHash, Store } from "../../core/mvcc/index.ts";
import { openBackend } from "../../offline/index.ts";
import { type Archive, parallelRequests } from "../archive/archive.ts";
import { storedAuthVersion } from "../archive/auth-image.ts";
import { DamageError } from "../archive/envelope.ts";
import { partNames } from "../archive/names.ts";
import type { Timeline } from "../archive/timeline.ts";
import type { Source } from "../record/source.ts";
import { forEachConcurrently } from "../waiting.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";
import { inScratch, writeMembers } from "./restore.ts";

/** The scratch member never runs. */
const peerUrl = "http://127.0.0.1:2380";

export interface Comparison extends KeyValueHash {
  /** Whether the cluster gave the hash just now, or while it was backed up. */
  readonly isLive: boolean;
}

export interface Verified extends Rebuilt {
  readonly keys: number;
  readonly leases: number;
  readonly users: number;
  readonly isAuthEnabled: boolean;
  /** As `authVersionOf` counts it. HashKV does not cover users and roles. */
  readonly authVersion: number;
  /** The hashes that were compared; all of them matched. */
  readonly matches: readonly Comparison[];
}

/** Throws when the restore fails or a hash differs. It does not fall back to an older snapshot. */
export const verifyBackup = (
  context: RestoreContext,
  plan: Plan,
  live?: Source,
): Promise<Verified> =>
  inScratch(context, async (folder) => {
    const rebuilt = await rebuild(
      context,
      { ...plan, spans: plan.spans.slice(0, 1) },
      `${folder}/db`,
    );
    const expected = rebuilt.hashes.map((hash) => ({ ...hash, isLive: false }));
    if (live !== undefined) expected.push(await liveHash(live, rebuilt));
    const members = [{ name: "verify", peerUrls: [peerUrl], dataDirectory: `${folder}/data` }];
    await writeMembers(context, `${folder}/db`, {
      members,
      initialCluster: `verify=${peerUrl}`,
      token: "verify",
    });
    const backend = await openBackend({
      disk: context.host.disk,
      path: `${folder}/data/member/snap/db`,
      readOnly: true,
    });
    try {
      const [store, auth] = [new Store(backend), new AuthRecords(backend)];
      return {
        ...rebuilt,
        keys: store.keyCount,
        leases: new ClusterRecords(backend).leases().length,
        users: auth.users().length,
        isAuthEnabled: auth.isEnabled(),
        authVersion: storedAuthVersion(backend),
        matches: expected.filter((hash) => compare(store, hash)),
      };
    } finally {
      backend.close();
    }
  });

async function liveHash(live: Source, { clusterId, revision }: Rebuilt): Promise<Comparison> {
  const position = await live.position();
  if (position.clusterId !== clusterId) {
    throw new Error(
      `the backup is of cluster ${clusterId}, but ${live.endpoint} is in ${position.clusterId}`,
    );
  }
  const hash = await live.hash(revision);
  if (hash === undefined)
    throw new Error(`the cluster has compacted revision ${revision}, so it cannot be compared`);
  return { ...hash, isLive: true };
}

/** A hash depends on the last compaction. Returns false when the store is compacted further than it. */
function compare(store: Store, { hash, revision, compactRevision }: Comparison): boolean {
  if (compactRevision < store.compactedRevision) return false;
  if (compactRevision > store.compactedRevision) store.compact(compactRevision);
  const job = store.hashByRevision(revision);
  let restored: KeyValueHash | undefined;
  while (restored === undefined) restored = job.step(Infinity);
  if (restored.hash === hash) return true;
  throw new Error(
    `HashKV at revision ${revision} is ${restored.hash} in the backup, but ${hash} in the cluster`,
  );
}

/** Reads every object of a timeline. Returns what is wrong, a line for each object. */
export async function findDamage(archive: Archive, { objects }: Timeline): Promise<string[]> {
  const names = new Set(
    objects.map(({ name }) => name).filter((name) => !name.endsWith(".partial")),
  );
  const problems = objects
    .flatMap((object) =>
      object.kind === "snapshot" && object.ending === "" ? partNames(object) : [],
    )
    .filter((part) => !names.has(part))
    .map((part) => `${part} is missing`);
  await forEachConcurrently(names, parallelRequests, (name) =>
    archive.find(name).catch((error: unknown) => {
      if (!(error instanceof DamageError)) throw error;
      problems.push(error.message);
    }),
  );
  return problems.toSorted();
}
