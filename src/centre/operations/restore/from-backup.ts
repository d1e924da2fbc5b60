// Makes keys what they are in a backup.
import { equalBytes, id64Hex, latin1FromBytes, OperationError } from "../../../base/index.ts";
import type { Etcd, Target } from "../../../client/index.ts";
import { markedTypeOf, settingKeyOf, marksIn, storedTypeOf } from "../../../settings/index.ts";
import type { WantedKey } from "../../changes/index.ts";
import { planState } from "../../history/index.ts";
import { contains, isOneKey, rangeOf, scan } from "../../ranges/index.ts";
import { planOptionsOf } from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import { planRestore, type RestorePlan, type Restoring } from "./restore-plan.ts";

interface Backup {
  readonly timeline: string;
  readonly clusterId: string;
  readonly revision: number;
  readonly keys: readonly {
    readonly key: Uint8Array;
    readonly value: Uint8Array;
    readonly lease: bigint;
    readonly createRevision: number;
    readonly modRevision: number;
  }[];
}

interface BackupRevert extends Restoring {
  readonly read: (isWanted: (key: Uint8Array) => boolean) => Promise<Backup>;
  /** The user has chosen the timeline, so it may be of another cluster or history. */
  readonly isTimelineNamed: boolean;
}

/**
 * Says why the backup is not from this cluster's past, if it is not. Clusters that were bootstrapped with
 * equal flags share an id, so it also compares the keys that have existed since the backup's revision.
 */
async function mismatchOf(
  etcd: Etcd,
  target: Target,
  { clusterId, revision, keys }: Backup,
): Promise<string | undefined> {
  const ownId = id64Hex(await etcd.cluster.id());
  if (ownId !== clusterId)
    return `the backup belongs to cluster ${clusterId}, but this is cluster ${ownId}`;
  const problem = `the backup belongs to a different history: this cluster had different keys at revision ${revision}`;
  const byKey = new Map(keys.map((stored) => [latin1FromBytes(stored.key), stored]));
  for await (const pairs of scan(etcd, target)) {
    for (const { keyBytes, bytes, createRevision, modRevision } of pairs) {
      if (createRevision > revision) continue;
      const stored = byKey.get(latin1FromBytes(keyBytes));
      if (stored?.createRevision !== createRevision) return problem;
      if (modRevision > revision) continue;
      if (stored.modRevision !== modRevision || !equalBytes(stored.value, bytes)) return problem;
    }
  }
  const { revision: reached } = await etcd.list(rangeOf(target).from, { keysOnly: true }).first();
  if (reached >= revision) return undefined;
  return `the backup belongs to a different history: this cluster is only at revision ${reached}`;
}

/** A range contains the marks of its keys. A single key names its type instead, or its absence. */
function wantedOf({ keys }: Backup, target: Target): readonly WantedKey[] {
  const range = rangeOf(target);
  if (!isOneKey(range)) return keys;
  const stored = keys.find(({ key }) => contains(range, key));
  if (stored === undefined) return [{ key: range.from, value: undefined, lease: 0n }];
  const { key, value } = stored;
  return [
    { ...stored, type: storedTypeOf({ value, type: markedTypeOf(value, marksIn(keys)(key)) }) },
  ];
}

export async function revertFromBackup(centre: Centre, asked: BackupRevert): Promise<RestorePlan> {
  const { etcd } = centre;
  const { target, isTimelineNamed } = asked;
  const range = rangeOf(target);
  const backup = await asked.read(
    (key) => contains(range, key) || contains(range, settingKeyOf(key)),
  );
  const problem = isTimelineNamed ? undefined : await mismatchOf(etcd, target, backup);
  if (problem !== undefined)
    throw new OperationError(
      `${problem}. To use the backup anyway, add --timeline ${backup.timeline}`,
    );
  // Another history shares no revision with this cluster's.
  const to = isTimelineNamed ? 0 : backup.revision;
  const options = { ...planOptionsOf(centre, asked), replace: target, to };
  const planned = await planState(etcd, wantedOf(backup, target), options);
  return planRestore(centre, { planned, takenAt: to }, asked);
}
