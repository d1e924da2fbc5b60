// Removes the objects that the retention rules no longer need. It processes listings page by page,
// and keeps no change objects in memory.
import { assert } from "../../base/index.ts";
import type { ObjectStore } from "../store/object-store.ts";
import { forEachConcurrently, parallelRequests } from "../waiting.ts";
import { SnapshotTally, storedPages } from "./listing.ts";
import {
  byPoint,
  isFromFuture,
  onDemand,
  type Snapshot,
  snapshotName,
  type Stored,
} from "./names.ts";
import type { Timeline } from "./timeline.ts";

/** A run or an upload that is younger than this may still have a writer. */
export const activeMs = 3_600_000;

export interface Retention {
  /** The number of snapshots to keep. With 0, only `ageMs` applies, and without that, all are kept. */
  readonly count: number;
  /** If set, every moment within this age also stays restorable. */
  readonly ageMs?: number | undefined;
  /** If set, other timelines are removed this long after their last write. */
  readonly timelineAgeMs?: number | undefined;
}

export type Rules = Retention & { readonly nowMs: number };

/**
 * Returns the time from which ages are measured: that of the third newest snapshot, rather than the
 * clock. A clock that is ahead must then stay wrong for a whole period of the schedule before
 * anything is removed early.
 */
export function trustedNowMs(snapshots: readonly Snapshot[], nowMs: number): number {
  const byPeriod = new Map(snapshots.map(({ period, timeMs }) => [period || timeMs, timeMs]));
  const times = [...byPeriod.values()].filter((timeMs) => timeMs <= nowMs);
  return times.toSorted((a, b) => a - b).at(-3) ?? -Infinity;
}

/**
 * Returns the snapshots that the rules keep, oldest first. Snapshots from one period of the
 * schedule count as one, so extra snapshots do not shorten the time that can be restored.
 */
function keptOf(snapshots: readonly Snapshot[], { count, ageMs, nowMs }: Rules): Snapshot[] {
  const groupOf = (snapshot: Snapshot): unknown => snapshot.period || snapshot;
  if (keepsAll({ count, ageMs })) return [...snapshots];
  // A snapshot that a wrong clock has dated in the future must not push out another one.
  const dated = snapshots.filter((snapshot) => !isFromFuture(snapshot, nowMs));
  const groups = new Set([...new Set(dated.toReversed().map(groupOf))].slice(0, count || 1));
  const limitMs = ageMs === undefined ? Infinity : trustedNowMs(dated, nowMs) - ageMs;
  if (groups.size < (count || 1)) return [...snapshots];
  const counted = dated.find((snapshot) => groups.has(groupOf(snapshot)))!;
  // Also keep the last snapshot before the age limit, because the moments just after the limit need
  // it.
  const young = ageMs === undefined ? -1 : dated.findIndex(({ timeMs }) => timeMs > limitMs);
  const aged = young === -1 ? undefined : dated[Math.max(0, young - 1)];
  return snapshots.filter(
    (snapshot) =>
      byPoint(snapshot, counted) >= 0 || (aged !== undefined && byPoint(snapshot, aged) >= 0),
  );
}

/**
 * Returns the newest snapshot of each branch that may still have a writer, because its changes
 * depend on that snapshot.
 */
export function basesInUse(timeline: Timeline, nowMs: number): Snapshot[] {
  const active = timeline
    .spans()
    .filter(
      (span) => span.last && span.end.timeMs > nowMs - activeMs && !timeline.isContinued(span),
    );
  return [...new Map(active.map(({ run, snapshot }) => [run.id, snapshot])).values()];
}

export interface Pruning {
  readonly timeline: string;
  readonly rules: Rules;
  /** Snapshots that are kept regardless of the rules. */
  readonly bases: readonly Snapshot[];
  /** A snapshot that is known to be readable. It is kept, and without it, no complete snapshot is removed. */
  readonly intact: Snapshot | undefined;
}

export interface Pruned {
  readonly listed: number;
  readonly removed: number;
  /** Set if a snapshot has expired, but nothing was removed for lack of an intact one. */
  readonly needsIntact?: true;
}

/** Removes the scheduled snapshots that the rules do not keep, and the changes before the oldest kept one. */
export async function prune(
  store: ObjectStore,
  { timeline, rules, bases, intact }: Pruning,
): Promise<Pruned> {
  const tally = new SnapshotTally();
  for await (const page of storedPages(store, `${timeline}/`))
    for (const object of page)
      if (object.kind === "snapshot" && object.period !== onDemand) tally.add(object);
  const all = tally.snapshots();
  const complete = all.filter(({ isComplete }) => isComplete);
  const wanted = new Set([...keptOf(complete, rules), ...bases].map(snapshotName));
  const intactName = intact && snapshotName(intact);
  if (intactName !== undefined) wanted.add(intactName);
  const kept = complete.filter(({ name }) => wanted.has(name));
  assert(kept.at(-1) === complete.at(-1), "retention keeps the newest snapshot");
  const [oldest] = kept;
  if (oldest === undefined) return { listed: all.length, removed: 0 };
  // Timestamps are not enough to expire a batch. It may be stamped before a snapshot and still
  // follow it, in the same run or in one that continues it.
  const firstOfRuns = [...new Map(kept.toReversed().map((each) => [each.run.id, each])).values()];
  const isExpired = (object: Stored): boolean => {
    if (object.kind === "snapshot")
      return (
        object.period !== onDemand &&
        !wanted.has(snapshotName(object)) &&
        isSuperseded(object, kept, rules)
      );
    if (object.kind !== "changes" || byPoint(object, oldest) >= 0) return false;
    return !firstOfRuns.some(
      ({ run, revision, sequence }) =>
        object.last >= sequence && (object.run.id === run.id || object.run.revision >= revision),
    );
  };
  if (complete.some(isExpired) && !kept.some(({ name }) => name === intactName))
    return { listed: all.length, removed: 0, needsIntact: true };
  // Remove the marks first, so that an interruption cannot leave a mark whose parts are gone.
  const marks = all.filter((object) => object.ending === "" && isExpired(object));
  await removeEach(store, marks);
  let [listed, removed] = [0, marks.length];
  const [runsWithData, emptiedRuns] = [new Set<string>(), new Set(marks.map(({ run }) => run.id))];
  const labels: Stored[] = [];
  for await (const page of storedPages(store, `${timeline}/`)) {
    const expired = new Set(page.filter(isExpired));
    await removeEach(store, expired);
    for (const object of page) {
      if (!isManifestOrHead(object))
        (expired.has(object) ? emptiedRuns : runsWithData).add(object.run.id);
      else if (byPoint(object, oldest) < 0) labels.push(object);
    }
    // Count each object twice, because the timeline has been listed twice.
    listed += 2 * page.length;
    removed += expired.size;
  }
  // Remove the manifests and heads of old runs without data. Such a run never stored any, or was
  // emptied by this or an interrupted removal.
  const unused = labels.filter(
    ({ run, timeMs }) =>
      !runsWithData.has(run.id) && (emptiedRuns.has(run.id) || timeMs < oldest.timeMs - activeMs),
  );
  await removeEach(store, unused);
  return { listed, removed: removed + unused.length };
}

/**
 * Returns the objects that `backup save` removes from the timelines of one history: its expired
 * saved snapshots.
 */
export function expiredOnDemand(timelines: readonly Timeline[], rules: Rules): Stored[] {
  const saved = timelines.flatMap(({ snapshots }) =>
    snapshots.filter(({ period }) => period === onDemand),
  );
  saved.sort(byPoint);
  const kept = keptOf(saved, rules);
  if (kept.length === 0 || keepsAll(rules)) return [];
  assert(kept.at(-1) === saved.at(-1), "retention keeps the newest saved snapshot");
  // Each saved snapshot has a run of its own.
  const keptRuns = new Set(kept.map(({ run }) => run.id));
  const objects = timelines.flatMap((timeline) => timeline.objects);
  const expiredRuns = new Set(
    objects
      .filter(
        (object) =>
          object.kind === "snapshot" &&
          object.period === onDemand &&
          isSuperseded(object, kept, rules),
      )
      .map(({ run }) => run.id),
  );
  return objects.filter(({ run }) => expiredRuns.has(run.id) && !keptRuns.has(run.id));
}

export const keepsAll = ({ count, ageMs }: Retention): boolean =>
  count === 0 && ageMs === undefined;

/**
 * Returns true for a head or a snapshot's mark. They imply that other objects exist, so they must
 * be removed first.
 */
export const impliesOtherObjects = ({ kind, ending }: Stored): boolean =>
  kind === "head" || (kind === "snapshot" && ending === "");

export async function removeTimeline(store: ObjectStore, id: string): Promise<void> {
  for await (const page of storedPages(store, `${id}/`))
    await removeEach(store, page.filter(impliesOtherObjects));
  for await (const page of storedPages(store, `${id}/`)) await removeEach(store, page);
}

const isManifestOrHead = ({ kind }: Stored): boolean => kind === "manifest" || kind === "head";

const removeEach = (store: ObjectStore, objects: Iterable<Stored>): Promise<void> =>
  forEachConcurrently(objects, parallelRequests, ({ name }) => store.remove(name));

/**
 * For a snapshot that is not kept, returns true if it is older than the kept ones, or its upload
 * was abandoned.
 */
const isSuperseded = (snapshot: Snapshot, kept: readonly Snapshot[], { nowMs }: Rules): boolean =>
  byPoint(snapshot, kept[0]!) < 0 ||
  snapshot.timeMs < Math.min(nowMs, kept.at(-1)!.timeMs) - activeMs;
