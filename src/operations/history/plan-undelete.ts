import { latin1FromBytes } from "../../base/index.ts";
import type { DeleteEvent, Etcd, Target } from "../../client/index.ts";
import { isEncryptedByKubernetes } from "../values/index.ts";
import { otherKeysOf } from "./other-keys.ts";
import { PlanBuilder, wantedAs } from "./plan-builder.ts";
import type { Change, LeftOut, Plan, PlanOptions } from "./plan.ts";
import { currentRevision, isOneKey, rangeOf, withPairs } from "./ranges.ts";
import { splits } from "./split-keys.ts";
import { beforeTermination, storedEvents } from "./stored-history.ts";
import { eventsMax, type Revisions, searchHistory, transactionsOf } from "./transactions.ts";

export interface UndeleteOptions extends PlanOptions {
  /** The first revision whose deletions count. Default: the last bulk deletion, or else the oldest. */
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

export interface UndeletePlan extends Plan {
  /** Set to the bulk deletion's revision if the plan also takes back later deletions, without `since`. */
  readonly ambiguousSince: number | undefined;
}

/**
 * Plans to put the deleted keys of a target back with their last values. For a Kubernetes object that
 * is the last version without a `deletionTimestamp`, because Kubernetes would delete a later one again.
 * A key that was created again is left out, and so is a key of a range that was moved.
 */
export async function planUndelete(
  etcd: Etcd,
  target: Target,
  options: UndeleteOptions = {},
): Promise<UndeletePlan> {
  const { since, signal } = options;
  const at = options.at ?? (await currentRevision(etcd, target));
  const revisions = { first: since ?? 0, last: Math.min(at, options.until ?? at), signal };
  const builder = new PlanBuilder(etcd, target, options);
  const { deletions, moves, lastBulk } = await readDeletions(etcd, target, revisions, builder);
  const revisionOf = new Map<string, number>();
  const found = withPairs(etcd, deletions, { revision: options.at, signal });
  for await (const [{ key, event }, current] of found) {
    if (current !== undefined) builder.leaveOut(key, "exists");
    if (current !== undefined || event === undefined) continue;
    revisionOf.set(latin1FromBytes(key), event.modRevision);
    if (moves.has(event.modRevision) && options.partial !== true) builder.leaveOut(key, "moved");
    else if (event.modRevision < (since ?? lastBulk)) builder.leaveOut(key, "earlier");
    else await addLastVersion(etcd, builder, event, signal);
  }
  const { changes, leftOut } = builder;
  const deletedAt = ({ key }: LeftOut | Change): number => revisionOf.get(latin1FromBytes(key))!;
  const undone = new Set(changes.map(deletedAt));
  const splitKeys = leftOut.filter(
    (each) =>
      undone.has(deletedAt(each)) && splits(each.reason, { type: "delete" }, { hasPut: false }),
  );
  const isAmbiguous = since === undefined && undone.size > 1 && undone.has(lastBulk);
  if (undone.size > 1 && !isAmbiguous) {
    const sorted = [...undone].toSorted((a, b) => a - b);
    builder.warnings.push(
      `these keys were deleted in ${undone.size} revisions, from ${sorted[0]} to ${sorted.at(-1)}. ` +
        `--since ${sorted.at(-1)} brings back only the last deletion`,
    );
  }
  if (changes.some(({ wanted }) => isEncryptedByKubernetes(wanted!.value)))
    builder.warnings.push(
      "encrypted Kubernetes objects cannot be checked for a deletionTimestamp. If one is " +
        "deleted again, revert it to an earlier revision",
    );
  const search = { range: rangeOf(target), changes, revisionOf, ...revisions };
  const plan = builder.finish(at, await otherKeysOf(etcd, search), splitKeys);
  return { ...plan, ambiguousSince: isAmbiguous ? lastBulk : undefined };
}

async function addLastVersion(
  etcd: Etcd,
  builder: PlanBuilder,
  { keyBytes, previous }: DeleteEvent,
  signal: AbortSignal | undefined,
): Promise<void> {
  const last = previous && (await beforeTermination(etcd, previous, signal));
  if (last !== undefined) await builder.add(wantedAs(keyBytes, last), undefined);
  else builder.leaveOut(keyBytes, previous === undefined ? "compacted" : "terminating");
}

/** A key's last deletion. It has no event if the key was created again. */
interface Deletion {
  readonly key: Uint8Array;
  readonly event?: DeleteEvent;
}

interface Deletions {
  readonly deletions: readonly Deletion[];
  /** The revisions that deleted a key of a range and put another key, as a worker does to finish a job. */
  readonly moves: ReadonlySet<number>;
  /** The last revision that put nothing and deleted several keys without leases, or 0. */
  readonly lastBulk: number;
}

async function readDeletions(
  etcd: Etcd,
  target: Target,
  { first, last, signal }: Revisions,
  { warnings }: PlanBuilder,
): Promise<Deletions> {
  const deletions = new Map<string, Deletion>();
  const moves = new Set<number>();
  const plain: { revision: number; isBulk: boolean }[] = [];
  const onCompacted = (oldest: number): void =>
    void warnings.push(`history before revision ${oldest} is compacted`);
  const history = storedEvents(etcd, target, { since: first, signal, onCompacted });
  for await (const { revision, events, hasPut } of transactionsOf(history, last)) {
    for (const event of events) {
      const name = latin1FromBytes(event.keyBytes);
      if (event.type === "delete") deletions.set(name, { key: event.keyBytes, event });
      else if (deletions.has(name)) deletions.set(name, { key: Uint8Array.from(event.keyBytes) });
    }
    const permanent = events.filter(({ previous }) => (previous?.lease ?? 0n) === 0n);
    if (!hasPut) plain.push({ revision, isBulk: permanent.length > 1 });
    else if (events.some(({ type }) => type === "delete")) moves.add(revision);
  }
  if (plain.length > 0 && !isOneKey(rangeOf(target))) {
    // The put may lie outside the target. The newest deletions matter most, so the bounded search is
    // spent on them. `otherKeysOf` warns of the transactions that it does not reach.
    const newest = plain.at(-1)!.revision;
    const oldest = plain.find(({ revision }) => revision > newest - eventsMax / 2)!.revision;
    await searchHistory(etcd, { prefix: "" }, { first: oldest, last: newest, signal }, (each) => {
      if (each.hasPut) moves.add(each.revision);
    });
  }
  const bulk = plain.findLast(({ revision, isBulk }) => isBulk && !moves.has(revision));
  return { deletions: [...deletions.values()], moves, lastBulk: bulk?.revision ?? 0 };
}
