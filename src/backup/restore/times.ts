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
import { isFromFuture, jitterMs, type Point, pointText, timeText } from "../archive/names.ts";
import { type Span, type Step, stepsOf, type Timeline } from "../archive/timeline.ts";
import { isIdle, lagAt, lagError } from "./lags.ts";

/** This many later objects are searched for the end of a lag. */
const openLagObjectsMax = 16;

/** Two consecutive timestamps. */
type Pair = readonly [before: Point, after: Point];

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
  let reached: Point | undefined;
  const newest = timeline.newestRestorable()?.revision;
  for (const span of timeline.longestSpans()) {
    const { snapshot, end } = span;
    if (reached && end.revision <= reached.revision && end.timeMs <= reached.timeMs) continue;
    reached = end;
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
  if (lag === undefined ? outage === undefined : isIdle(lag))
    return { revision: Math.max(pair[0].revision, lag?.last ?? 0), span, isOvertaken: false };
  // The previous writer may have been running during this time, so try its run.
  const parent = outage === undefined ? span.before : outage.parent;
  if (parent !== undefined && parent.end.timeMs >= timeMs) {
    const found = await revisionIn(archive, timeline, parent, { ...query, slackMs: 0 });
    return found && { ...found, isOvertaken: true };
  }
  if (outage === undefined) throw lagError(lag!, timeMs, query.momentFlag);
  throw new Error(
    `the backup was not running at ${timeText(timeMs)}. ` +
      `It stopped at ${pointText(pair[0])} and resumed at ` +
      `${pointText(outage.start)}. Choose a revision with ${query.momentFlag}`,
  );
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
async function stampsOf(archive: Archive, span: Span, timeMs: number): Promise<Point[]> {
  const { snapshot } = span;
  const steps = stepsOf(span);
  const stamps: Point[] = [snapshot];
  for (const [at, step] of steps.entries()) {
    const [beforeMs, endMs] = [stamps.at(-1)!.timeMs, step.changes.timeMs];
    const nextMs = steps[at + 1]?.changes.timeMs ?? Infinity;
    const isNear = beforeMs <= timeMs && timeMs < endMs;
    const isAtJump = endMs < beforeMs - jitterMs || nextMs < endMs - jitterMs;
    const isRead = isNear || isAtJump || step.to < step.changes.last;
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

async function stampsIn(archive: Archive, step: Step, isNeeded: boolean): Promise<Point[]> {
  return (await batchesIn(archive, step, isNeeded)).flatMap((batch) => [
    ...Array.from(eventsOf(batch), ({ event, timeMs }) => ({
      revision: changeOf(event).revision,
      timeMs,
    })),
    batch.head,
  ]);
}

/**
 * Finds the two timestamps between which the time lies, ignoring pairs that were caused by a wrong
 * clock.
 */
function crossingIn(stamps: readonly Point[], query: TimeQuery): Pair | undefined {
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
  // A gap is a forward leap of the clock if a jump back of about the same length undoes it, if it
  // shares a wrong time with a jump back, or if it ends in the future.
  const isNear = (one: Point, other: Point): boolean =>
    Math.abs(one.timeMs - other.timeMs) <= 2 * heartbeatMs;
  const isLeap = ([from, to]: Pair): boolean => {
    const isLong = to.timeMs - from.timeMs > 2 * heartbeatMs;
    const undoes = ([high, low]: Pair): boolean => {
      if (isLong && (isNear(from, low) || isNear(to, high))) return true;
      const sharedMs = Math.min(to.timeMs, high.timeMs) - Math.max(from.timeMs, low.timeMs);
      return 2 * (isLong ? to.timeMs - from.timeMs : sharedMs) >= high.timeMs - low.timeMs;
    };
    return jumpsBack.some(undoes) || (isLong && isFromFuture(to, nowMs));
  };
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

const backwards = ({ timeMs, momentFlag }: TimeQuery, revisions: readonly number[]): Error =>
  new Error(
    `the timestamps in the backup run backwards or jump near ${timeText(timeMs)}, ` +
      "because the clock of a backup process was wrong. " +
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
