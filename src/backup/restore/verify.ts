// Verifies a backup by restoring a member from it, and comparing its HashKV with the cluster's.
import { ClusterRecords } from "../../core/apply/index.ts";
import { AuthRecords } from "../../core/auth/index.ts";
import { type KeyValueHash, Store } from "../../core/mvcc/index.ts";
import { openBackend } from "../../offline/index.ts";
import type { Archive } from "../archive/archive.ts";
import { storedAuthVersion } from "../archive/auth-image.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import { partNames } from "../archive/names.ts";
import type { Timeline } from "../archive/timeline.ts";
import { forEachConcurrently, parallelRequests } from "../waiting.ts";
import {
  askHashes,
  type Compared,
  compareHashes,
  type Comparison,
  type LiveMember,
} from "./compare-hashes.ts";
import type { Plan } from "./plan.ts";
import { rebuild, type Rebuilt, type RestoreContext } from "./rebuild.ts";
import { inScratch, writeMembers } from "./restore.ts";

/** A placeholder, because the scratch member never runs. */
const peerUrl = "http://127.0.0.1:2380";

export interface Verified extends Rebuilt, Compared {
  readonly keys: number;
  readonly leases: number;
  readonly users: number;
  readonly isAuthEnabled: boolean;
  /** See `authVersionOf`. It is checked separately, because HashKV does not cover users and roles. */
  readonly authVersion: number;
}

/** Throws when the restore fails or a hash differs. It does not fall back to an older snapshot. */
export const verifyBackup = (
  context: RestoreContext,
  plan: Plan,
  live?: { readonly clusterId: string; readonly members: readonly LiveMember[] },
): Promise<Verified> =>
  inScratch(context, async (folder, checked) => {
    const earlier: Comparison[] = [];
    const compareEarly: RestoreContext["compareHashes"] = (store, recorded) =>
      earlier.push(...compareHashes(store, recorded.filter(isNew), []).matches);
    const isNew = ({ revision }: KeyValueHash): boolean =>
      earlier.every((match) => match.revision !== revision);
    const rebuilt = await rebuild(
      { ...checked, compareHashes: compareEarly },
      { ...plan, spans: plan.spans.slice(0, 1) },
      `${folder}/db`,
    );
    if (live !== undefined && live.clusterId !== rebuilt.clusterId) {
      throw new Error(
        `the backup belongs to cluster ${rebuilt.clusterId}, but the running cluster is ${live.clusterId}`,
      );
    }
    const asked = await askHashes(live?.members ?? [], rebuilt.revision);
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
      const compared = compareHashes(store, rebuilt.hashes.filter(isNew), asked);
      return {
        ...rebuilt,
        keys: store.readableKeyCount,
        leases: new ClusterRecords(backend).leases().length,
        users: auth.users().length,
        isAuthEnabled: auth.isEnabled(),
        authVersion: storedAuthVersion(backend),
        ...compared,
        matches: [...earlier, ...compared.matches],
      };
    } finally {
      backend.close();
    }
  });

/** Reads every object of a timeline. Returns one line for each damaged or missing object. */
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
      if (!(error instanceof DamagedObjectError)) throw error;
      problems.push(error.message);
    }),
  );
  return problems.toSorted();
}
