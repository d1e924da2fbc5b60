// Finds the revision that a cluster had at a given time. Timestamps come from the writers' clocks,
// which may jump, so a time can occur twice in a backup, or not at all.
//
// The backup is read as a sequence of timestamps, each with its revision. The answer is the
// revision of the last timestamp before the sequence crosses the requested time. It is rejected if:
// - the sequence crosses that time at several revisions, because a clock jumped (`crossingIn`);
// - no writer was running then (`outageAt`);
// - the writer had fallen behind, and stamped the changes of that time too late (`lagNear`).
import type { Archive } from "../archive/archive.ts";
import { type Batch, eventsOf, heartbeatMs, type Lag, takeOverMs } from "../archive/batch.ts";
import { changeOf } from "../archive/change.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import {
  byPoint,
  isFromFuture,
  jitterMs,
  onDemand,
  type Point,
  pointText,
  type Snapshot,
  timeText,
} from "../archive/names.ts";
import { type Span, type Step, stepsOf, type Timeline } from "../archive/timeline.ts";
import { isIdle, lagAt, lagError } from "./lags.ts";

/** This many later objects are searched for the end of a lag. */
const openLagObjectsMax = 16;

interface Stamp extends Point {
  /** The writer saw its clock jump just before this reading. */
  readonly hasJumped?: boolean;
}

/** Two consecutive timestamps. */
type Pair = readonly [before: Stamp, after: Stamp];

export interface TimeQuery {
  readonly timeMs: number;
  readonly nowMs: number;
  /** How long after the last timestamp the newest revision is assumed to be still current. */
  readonly slackMs: number;
  /** The flag that a refusal advises for choosing a revision. */
  readonly momentFlag: string;
}

export interface Found {
  readonly revision: number;
  /** A span whose writer was running at that time. */
  readonly span: Span;
  /**
   * True if the longest span belongs to another writer, which caught up later and so lacks the
   * leases of that time.
   */
  readonly isOvertaken: boolean;
  /** True if the span's snapshot was taken before that time, but dated later by a wrong clock. */
  readonly isSnapshotAhead: boolean;
}

/**
 * Returns the revision that the cluster had at a time, or undefined if the timeline does not cover
 * that time.
 * @throws if the timestamps match several revisions, or are known to be wrong.
 */
export async function revisionAt(
  archive: Archive,
  timeline: Timeline,
  query: TimeQuery,
): Promise<Found | undefined> {
  let found: Found | undefined;
  let reached: Span | undefined;
  const newest = timeline.newestRestorable()?.revision;
  for (const span of timeline.longestSpans()) {
    const { snapshot, end } = span;
    const isReached =
      reached !== undefined &&
      end.revision <= reached.end.revision &&
      end.timeMs <= reached.end.timeMs;
    if (!isReached) reached = span;
    else if (found !== undefined || !isOlder(snapshot, reached!.snapshot)) continue;
    const next = await revisionIn(archive, timeline, span, {
      ...query,
      slackMs: end.revision === newest ? query.slackMs : 0,
    });
    if (next === undefined) continue;
    if (found !== undefined && found.revision < snapshot.revision)
      throw backwards(query, [found.revision, next.revision]);
    found = next;
  }
  return found;
}

/** Snapshots of one revision are sorted by time, so a clock that was ahead puts an older one last. */
const isOlder = (one: Snapshot, other: Snapshot): boolean =>
  one.period !== onDemand && one.revision === other.revision && one.sequence < other.sequence;

/** Like `revisionAt`, for a single span. */
async function revisionIn(
  archive: Archive,
  timeline: Timeline,
  span: Span,
  query: TimeQuery,
): Promise<Found | undefined> {
  const { timeMs, slackMs } = query;
  const stamps = await stampsOf(archive, span, timeMs);
  const last = stamps.at(-1)!;
  const pair = crossingIn([...stamps, { ...last, timeMs: last.timeMs + slackMs + 1 }], query);
  if (pair === undefined) return undefined;
  const outage = outageAt(timeline, span, pair);
  // A writer that resumes probes the cluster before it stamps anything, so its lag may cover the time.
  const isRunning = outage === undefined || timeMs >= outage.start.timeMs;
  const lag = isRunning ? await lagNear(archive, span, pair[0], timeMs) : undefined;
  if (lag?.isRedated === true) throw backwards(query, [pair[0].revision, lag.from.revision]);
  if (lag === undefined ? outage === undefined : isIdle(lag)) {
    const revision = Math.max(pair[0].revision, lag?.last ?? 0);
    return { revision, span, isOvertaken: false, isSnapshotAhead: beginsAhead(stamps, timeMs) };
  }
  // The previous writer may have been running during this time, so try its run.
  const parent = outage === undefined ? span.before : outage.parent;
  // If the span's batches are borrowed, try the writer of its snapshot too, and those of older ones.
  const own = span.link === "own" ? [] : timeline.spans();
  const others = own
    .filter(({ snapshot }) => byPoint(snapshot, span.snapshot) <= 0)
    .toSorted((a, b) => byPoint(b.snapshot, a.snapshot));
  const witness = [parent, ...others].find(
    (each) =>
      each !== undefined && each.end.timeMs >= timeMs && each.end.revision >= pair[0].revision,
  );
  if (witness !== undefined) {
    try {
      const found = await revisionIn(archive, timeline, witness, { ...query, slackMs: 0 });
      return found && { ...found, isOvertaken: true };
    } catch (error) {
      // Its wrong clock may be the only reason why it seems to have been running.
      if (!(error instanceof ClockError)) throw error;
    }
  }
  if (outage === undefined) throw lagError(lag!, timeMs, query.momentFlag);
  throw new Error(
    `the backup was not running at ${timeText(timeMs)}. ` +
      `It stopped at ${pointText(pair[0])} and resumed at ` +
      `${pointText(outage.start)}. Choose a revision with ${query.momentFlag}`,
  );
}

/**
 * Whether the clock was ahead at the first timestamp, and was then set back to `timeMs` or earlier.
 * If it jumps forward again later, it may instead have been right at first.
 */
function beginsAhead(stamps: readonly Point[], timeMs: number): boolean {
  const times = stamps.map((stamp) => stamp.timeMs);
  const back = times.findIndex((each) => each <= timeMs);
  if (back <= 0) return false;
  const [firstMs, highMs, lowMs] = [times[0]!, times[back - 1]!, times[back]!];
  const again = times.findIndex((each, at) => at > back && each >= firstMs);
  const hasReturned = again > 0 && 2 * (times[again]! - times[again - 1]!) >= highMs - lowMs;
  return Math.abs(highMs - firstMs) < firstMs - lowMs && !hasReturned;
}

/**
 * Looks for a lag in the object that was being filled at that time, and in the next one. `read` is
 * the last change stamped by then. It distinguishes that object from others to which a wrong clock
 * has given similar times.
 */
async function lagNear(
  archive: Archive,
  span: Span,
  read: Point,
  timeMs: number,
): Promise<Lag | undefined> {
  const steps = stepsOf(span);
  const isNear = (at: number): boolean => {
    const [before, end] = [steps[at - 1]?.changes, steps[at]?.changes];
    if (end === undefined || (before?.revision ?? 0) > read.revision) return false;
    const beforeMs = before?.timeMs ?? -Infinity;
    // Where the clock jumped, the names do not show which times an object covers.
    const isAtJump = end.timeMs < beforeMs - jitterMs;
    if (!isAtJump && (timeMs < beforeMs || end.timeMs <= timeMs)) return false;
    // A snapshot can be ahead of the changes of a lagging writer.
    return end.revision >= read.revision || read.revision === span.snapshot.revision;
  };
  const batches: Batch[] = [];
  let next = steps.length;
  for (const [at, step] of steps.entries()) {
    // A run that began later has no lag at that time, even if it dates one from a wrong stamp.
    if (step.changes.run.revision > read.revision) break;
    if (!isNear(at) && !isNear(at - 1)) continue;
    batches.push(...(await batchesIn(archive, step, false)));
    next = at + 1;
  }
  // A writer that is catching up closes several batches before its next probe ends the lag.
  let lag = lagAt(batches, timeMs, read.revision);
  for (const step of steps.slice(next, next + openLagObjectsMax)) {
    if (lag === undefined || lag.last !== undefined) break;
    lag = lagAt(await batchesIn(archive, step, false), timeMs, read.revision) ?? lag;
  }
  return lag;
}

/**
 * Returns the span's timestamps. Most objects contribute only the one in their name. Those near the
 * requested time, or near a jump of the clock, are read for all of theirs.
 */
async function stampsOf(archive: Archive, span: Span, timeMs: number): Promise<Stamp[]> {
  const { snapshot } = span;
  const steps = stepsOf(span);
  const stamps: Stamp[] = [snapshot];
  for (const [at, step] of steps.entries()) {
    const [beforeMs, endMs] = [stamps.at(-1)!.timeMs, step.changes.timeMs];
    const nextMs = steps[at + 1]?.changes.timeMs ?? Infinity;
    const isNear = beforeMs <= timeMs && timeMs < endMs;
    const isAtJump = endMs < beforeMs - jitterMs || nextMs < endMs - jitterMs;
    // A long gap may begin with a jump, which the name of a merged object does not show.
    const isBeforeGap = endMs <= timeMs && timeMs < nextMs && nextMs - endMs > 2 * heartbeatMs;
    const isRead =
      isNear || isAtJump || (isBeforeGap && nextMs < Infinity) || step.to < step.changes.last;
    for (const stamp of isRead ? await stampsIn(archive, step, isNear) : [step.changes]) {
      const isLater = stamp.revision === snapshot.revision && stamp.timeMs >= snapshot.timeMs;
      if (stamp.revision > snapshot.revision || isLater || stamps.length > 1) stamps.push(stamp);
    }
  }
  return stamps;
}

/** A damaged object counts as empty, unless it is needed. */
async function batchesIn(
  archive: Archive,
  { changes, from, to }: Step,
  isNeeded: boolean,
): Promise<Batch[]> {
  const batches = await archive.readBatches(changes).catch((error: unknown) => {
    if (isNeeded || !(error instanceof DamagedObjectError)) throw error;
    return [];
  });
  return batches.filter(({ head }) => head.sequence >= from && head.sequence <= to);
}

async function stampsIn(archive: Archive, step: Step, isNeeded: boolean): Promise<Stamp[]> {
  return (await batchesIn(archive, step, isNeeded)).flatMap((batch) => {
    const events = Array.from(eventsOf(batch), ({ event, timeMs }) => ({
      revision: changeOf(event).revision,
      timeMs,
    }));
    const jumps = (batch.head.clockJumps ?? []).flatMap(({ revision, fromMs, toMs }) => [
      { revision, timeMs: fromMs },
      { revision, timeMs: toMs, hasJumped: true },
    ]);
    return [...events, ...jumps, batch.head].toSorted((a, b) => a.revision - b.revision);
  });
}

/**
 * Finds the two timestamps between which the time lies, ignoring pairs that were caused by a wrong
 * clock.
 */
function crossingIn(stamps: readonly Stamp[], query: TimeQuery): Pair | undefined {
  const { timeMs, nowMs } = query;
  const crossings: Pair[] = [];
  const jumpsBack: Pair[] = [];
  let before = stamps[0]!;
  for (const stamp of stamps.slice(1)) {
    // A step back within `jitterMs` is treated as no time passing. A larger one is a clock jump.
    const isJump = stamp.timeMs < before.timeMs - jitterMs;
    const after =
      isJump || stamp.timeMs >= before.timeMs ? stamp : { ...stamp, timeMs: before.timeMs };
    if (isJump) jumpsBack.push([before, after]);
    if (before.timeMs <= timeMs && timeMs < after.timeMs) crossings.push([before, after]);
    before = after;
  }
  // A gap is a forward leap of the clock if the writer says so, if a jump back of about the same
  // length undoes it, if it shares a wrong time with a jump back, or if it ends in the future.
  const isNear = (one: Point, other: Point): boolean =>
    Math.abs(one.timeMs - other.timeMs) <= 2 * heartbeatMs;
  const isLong = ([from, to]: Pair): boolean => to.timeMs - from.timeMs > 2 * heartbeatMs;
  const isUndone = ([from, to]: Pair): boolean =>
    jumpsBack.some(([high, low]) => {
      const lengthMs = high.timeMs - low.timeMs;
      if (isLong([from, to]))
        return isNear(from, low) || isNear(to, high) || 2 * (to.timeMs - from.timeMs) >= lengthMs;
      const sharedMs = Math.min(to.timeMs, high.timeMs) - Math.max(from.timeMs, low.timeMs);
      return 2 * sharedMs >= lengthMs;
    });
  const isLeap = (pair: Pair): boolean =>
    pair[1].hasJumped === true || isUndone(pair) || (isLong(pair) && isFromFuture(pair[1], nowMs));
  const revisionsOf = (pairs: Pair[]): number[] => [
    ...new Set(pairs.map(([{ revision }]) => revision)),
  ];
  // The last pair is the slack after the end, which does not come from a clock and so cannot be a
  // leap.
  const sound = crossings.filter((pair) => pair[1] === before || !isLeap(pair));
  if (crossings.length === 0 || revisionsOf(sound).length === 1) return sound[0];
  // A leap that was undone must not make the timeline cover times before its beginning or after its
  // end.
  const [firstMs, lastMs] = [stamps[0]!.timeMs, before.timeMs];
  const isOutside = ([from, to]: Pair): boolean =>
    (timeMs < firstMs && firstMs <= to.timeMs) || (from.timeMs <= lastMs && lastMs <= timeMs);
  if (sound.length === 0 && crossings.every(isOutside)) return undefined;
  throw backwards(query, revisionsOf(crossings));
}

class ClockError extends Error {}

const backwards = ({ timeMs, momentFlag }: TimeQuery, revisions: readonly number[]): Error =>
  new ClockError(
    `the timestamps in the backup run backwards or jump near ${timeText(timeMs)}, ` +
      "because the clock of a backup process was wrong, or its machine was suspended. " +
      `Choose a revision near ${revisions.slice(0, 10).join(" or ")} with ${momentFlag}`,
  );

/**
 * Finds a run that began between two timestamps and had to catch up. It stamped old changes with a
 * late time, so their true times are unknown.
 */
function outageAt(
  { manifests }: Timeline,
  last: Span,
  [before, after]: Pair,
): { start: Point; parent: Span | undefined } | undefined {
  if (after.timeMs - before.timeMs <= takeOverMs) return undefined;
  for (let span: Span | undefined = last; span !== undefined; span = span.before) {
    const { id, revision } = span.run;
    const start = manifests.find(({ run }) => run.id === id);
    if (start === undefined || start.revision <= revision || before.revision !== revision) continue;
    if (before.timeMs <= start.timeMs && start.timeMs - jitterMs <= after.timeMs)
      return { start, parent: span.before };
  }
  return undefined;
}
