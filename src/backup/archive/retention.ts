// Which objects of a timeline are no longer needed.
import { assert } from "../../base/index.ts";
import { byPoint, isFromFuture, onDemand, type Snapshot, snapshotName } from "./names.ts";
import type { Stored, Timeline } from "./timeline.ts";

/** A run or an upload that is younger than this may still have a writer. */
const activeMs = 3_600_000;

export interface Retention {
  /** How many snapshots are kept. 0 leaves it to `ageMs`, or keeps all. */
  readonly count: number;
  /** Every moment of this much time also stays restorable. Absent: no such rule. */
  readonly ageMs?: number | undefined;
  /** Other timelines are removed this long after their last write. Absent: never. */
  readonly timelineAgeMs?: number | undefined;
}

type Rules = Retention & { readonly nowMs: number };

/**
 * The time from which ages are counted: that of the third newest snapshot. A clock must be ahead for a whole
 * period of the schedule before anything is removed early.
 */
function trustedNowMs(snapshots: readonly Snapshot[], nowMs: number): number {
  const byPeriod = new Map(snapshots.map(({ period, timeMs }) => [period || timeMs, timeMs]));
  const times = [...byPeriod.values()].filter((timeMs) => timeMs <= nowMs);
  return times.toSorted((a, b) => a - b).at(-3) ?? -Infinity;
}

/** The snapshots that the rules keep, oldest first. `groupOf` says which of them count as one. */
function keptOf(
  snapshots: readonly Snapshot[],
  { count, ageMs, nowMs }: Rules,
  groupOf: (snapshot: Snapshot) => unknown,
): Snapshot[] {
  if (count === 0 && ageMs === undefined) return [...snapshots];
  // A snapshot that a wrong clock has dated in the future does not take the place of another.
  const dated = snapshots.filter((snapshot) => !isFromFuture(snapshot, nowMs));
  const groups = new Set([...new Set(dated.toReversed().map(groupOf))].slice(0, count || 1));
  const limitMs = ageMs === undefined ? Infinity : trustedNowMs(dated, nowMs) - ageMs;
  if (groups.size < (count || 1)) return [...snapshots];
  const counted = dated.find((snapshot) => groups.has(groupOf(snapshot)))!;
  // The last snapshot before the limit is the base of the moments after it.
  const young = ageMs === undefined ? -1 : dated.findIndex(({ timeMs }) => timeMs > limitMs);
  const aged = young === -1 ? undefined : dated[Math.max(0, young - 1)];
  return snapshots.filter(
    (snapshot) =>
      byPoint(snapshot, counted) >= 0 || (aged !== undefined && byPoint(snapshot, aged) >= 0),
  );
}

/**
 * What a continuous backup removes. It keeps the snapshots of the newest `count` periods of the schedule, and
 * all changes since. Extra snapshots within one period therefore do not shorten the time that can be
 * restored.
 */
export function expiredScheduled(timeline: Timeline, rules: Rules): Stored[] {
  const { nowMs } = rules;
  const scheduled = timeline.snapshots.filter(({ period }) => period !== onDemand);
  if (scheduled.length === 0 || (rules.count === 0 && rules.ageMs === undefined)) return [];
  const wanted = new Set(keptOf(scheduled, rules, ({ period }) => period));
  const spans = timeline.spans();
  // A second writer depends on the newest snapshot of its own branch.
  const active = spans.filter(
    (span) =>
      span.changes.length > 0 && span.end.timeMs > nowMs - activeMs && !timeline.isContinued(span),
  );
  const bases = new Set(new Map(active.map(({ run, snapshot }) => [run.id, snapshot])).values());
  const kept = scheduled.filter((snapshot) => wanted.has(snapshot) || bases.has(snapshot));
  assert(kept.at(-1) === scheduled.at(-1), "retention keeps the newest snapshot");
  const needed = new Set(
    spans.flatMap(({ snapshot, changes }) => (kept.includes(snapshot) ? changes : [])),
  );
  const expired = timeline.objects.filter((object) =>
    object.kind === "changes"
      ? !needed.has(object) && byPoint(object, kept[0]!) < 0
      : object.kind === "snapshot" &&
        object.period !== onDemand &&
        isSuperseded(object, kept, nowMs),
  );
  return withManifests(timeline, expired);
}

/** What `backup save` removes: its own snapshots that the rules do not keep. */
export function expiredOnDemand(timeline: Timeline, rules: Rules): Stored[] {
  const saved = timeline.snapshots.filter(({ period }) => period === onDemand);
  const kept = keptOf(saved, rules, (snapshot) => snapshot);
  if (kept.length === 0 || (rules.count === 0 && rules.ageMs === undefined)) return [];
  const expired = timeline.objects.filter(
    (object) =>
      object.kind === "snapshot" &&
      object.period === onDemand &&
      isSuperseded(object, kept, rules.nowMs),
  );
  return withManifests(timeline, expired);
}

/** The objects of the other timelines that nobody has written for `timelineAgeMs`. */
export function expiredTimelines(
  timelines: readonly Timeline[],
  current: Timeline,
  { timelineAgeMs, nowMs }: Rules,
): Stored[] {
  if (timelineAgeMs === undefined || current.snapshots.length === 0) return [];
  const snapshots = timelines.flatMap((timeline) => timeline.snapshots);
  const limitMs = trustedNowMs(snapshots, nowMs) - Math.max(timelineAgeMs, activeMs);
  return timelines
    .filter(
      ({ id, objects }) => id !== current.id && objects.every(({ timeMs }) => timeMs < limitMs),
    )
    .flatMap(({ objects }) => objects);
}

/** Adds the manifests and heads of the runs that lose their last other object. */
function withManifests({ objects }: Timeline, expired: readonly Stored[]): Stored[] {
  const gone = new Set(expired);
  const emptied = new Set(expired.map(({ run }) => run.id));
  const isManifestOrHead = ({ kind }: Stored): boolean => kind === "manifest" || kind === "head";
  for (const object of objects)
    if (!isManifestOrHead(object) && !gone.has(object)) emptied.delete(object.run.id);
  return [
    ...expired,
    ...objects.filter((object) => isManifestOrHead(object) && emptied.has(object.run.id)),
  ];
}

/** True for the objects of old snapshots, and of uploads that were given up. */
function isSuperseded(snapshot: Snapshot, kept: readonly Snapshot[], nowMs: number): boolean {
  if (kept.some((each) => snapshotName(each) === snapshotName(snapshot))) return false;
  return (
    byPoint(snapshot, kept[0]!) < 0 ||
    snapshot.timeMs < Math.min(nowMs, kept.at(-1)!.timeMs) - activeMs
  );
}
