// Which objects of a timeline are no longer needed.
import { byPoint, onDemand, type Snapshot, snapshotName } from "./names.ts";
import type { Stored, Timeline } from "./timeline.ts";

/** A run or an upload that is younger than this may still have a writer. */
const activeMs = 3_600_000;

/**
 * What a continuous backup removes. It keeps the snapshots of the newest `count` periods of the schedule, and
 * all changes since. Extra snapshots within one period therefore do not shorten the time that can be
 * restored.
 */
export function expiredScheduled(
  timeline: Timeline,
  { count, nowMs }: { count: number; nowMs: number },
): Stored[] {
  const scheduled = timeline.snapshots.filter(({ period }) => period !== onDemand);
  if (count === 0 || scheduled.length === 0) return [];
  const periods = [...new Set(scheduled.map(({ period }) => period).reverse())].slice(0, count);
  const spans = timeline.spans();
  // A second writer depends on the newest snapshot of its own branch.
  const active = spans.filter(
    (span) =>
      span.changes.length > 0 && span.end.timeMs > nowMs - activeMs && !timeline.isContinued(span),
  );
  const bases = new Set(new Map(active.map(({ run, snapshot }) => [run.id, snapshot])).values());
  const kept = scheduled.filter(
    (snapshot) => periods.includes(snapshot.period) || bases.has(snapshot),
  );
  const needed = new Set(
    spans.flatMap(({ snapshot, changes }) => (kept.includes(snapshot) ? changes : [])),
  );
  return timeline.objects.filter((object) =>
    object.kind === "changes"
      ? !needed.has(object) && byPoint(object, kept[0]!) < 0
      : object.period !== onDemand && isSuperseded(object, kept),
  );
}

/** What `backup save` removes: its own snapshots before the newest `count`. */
export function expiredOnDemand(timeline: Timeline, count: number): Stored[] {
  const kept = timeline.snapshots.filter(({ period }) => period === onDemand).slice(-count);
  if (count === 0 || kept.length === 0) return [];
  return timeline.objects.filter(
    (object) =>
      object.kind === "snapshot" && object.period === onDemand && isSuperseded(object, kept),
  );
}

/** True for the objects of old snapshots, and of uploads that were given up. */
function isSuperseded(snapshot: Snapshot, kept: readonly Snapshot[]): boolean {
  if (kept.some((each) => snapshotName(each) === snapshotName(snapshot))) return false;
  return byPoint(snapshot, kept[0]!) < 0 || snapshot.timeMs < kept.at(-1)!.timeMs - activeMs;
}
