import { bytesFromLatin1, latin1FromBytes } from "../../base/index.ts";
import { type DeleteEvent, type Etcd, type Target } from "../../client/index.ts";
import { isEncryptedByKubernetes } from "../values/index.ts";
import { otherKeysOf } from "./other-keys.ts";
import { isLeftOutByRule } from "./split-keys.ts";
import { PlanBuilder, wantedAs } from "./plan-builder.ts";
import type { Change, LeftOut, Plan, PlanOptions } from "./plan.ts";
import { currentRevision, rangeOf, withPairs } from "./ranges.ts";
import { beforeTermination, storedEvents } from "./stored-history.ts";

export interface UndeleteOptions extends PlanOptions {
  /** The first and the last revision whose deletions count. Default: all that history still has. */
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

/**
 * Plans to put the deleted keys of a target back with their last values. For a Kubernetes object that
 * is the last version without a `deletionTimestamp`, because Kubernetes would delete a later one again.
 * A key that was created again is left out.
 */
export async function planUndelete(
  etcd: Etcd,
  target: Target,
  options: UndeleteOptions = {},
): Promise<Plan> {
  const { since = 0, signal } = options;
  const at = options.at ?? (await currentRevision(etcd, target));
  const until = Math.min(at, options.until ?? at);
  const builder = new PlanBuilder(etcd, target, options);
  // A key has no event if it was created again.
  const deletions = new Map<string, { key: Uint8Array; event?: DeleteEvent }>();
  // The revisions that have put each key since it was last deleted.
  const puts = new Map<string, number[]>();
  const onCompacted = (oldest: number): void =>
    void builder.warnings.push(`history before revision ${oldest} is compacted`);
  for await (const event of storedEvents(etcd, target, { since, signal, onCompacted })) {
    if (event.modRevision > until) break;
    const name = latin1FromBytes(event.keyBytes);
    if (event.type === "delete") deletions.set(name, { key: event.keyBytes, event });
    else if (deletions.has(name)) deletions.set(name, { key: Uint8Array.from(event.keyBytes) });
    if (event.type === "delete") puts.delete(name);
    else if (puts.has(name)) puts.get(name)!.push(event.modRevision);
    else puts.set(name, [event.modRevision]);
  }
  const revisionOf = new Map<string, number>();
  const found = withPairs(etcd, [...deletions.values()], { revision: options.at, signal });
  for await (const [{ key, event }, current] of found) {
    if (current !== undefined) builder.leaveOut(key, "exists");
    if (current !== undefined || event === undefined) continue;
    const last = event.previous && (await beforeTermination(etcd, event.previous, signal));
    if (last !== undefined) await builder.add(wantedAs(key, last), undefined);
    else builder.leaveOut(key, event.previous === undefined ? "compacted" : "terminating");
    revisionOf.set(latin1FromBytes(key), event.modRevision);
  }
  const { changes, leftOut } = builder;
  const deletedAt = ({ key }: LeftOut | Change): number => revisionOf.get(latin1FromBytes(key))!;
  const undone = new Set(changes.map(deletedAt));
  for (const [name, revisions] of puts) {
    const revision = revisions.find((each) => undone.has(each));
    if (revision === undefined) continue;
    builder.leaveOut(bytesFromLatin1(name), "put");
    revisionOf.set(name, revision);
  }
  const splitKeys = leftOut.filter((each) => isLeftOutByRule(each) && undone.has(deletedAt(each)));
  if (undone.size > 1) {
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
  const search = { range: rangeOf(target), changes, first: since, last: until, revisionOf, signal };
  return builder.finish(at, await otherKeysOf(etcd, search), splitKeys);
}
