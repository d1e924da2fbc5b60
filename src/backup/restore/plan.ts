// Chooses the snapshot and the changes that lead to the requested moment. The backup storage may
// hold several timelines, from several clusters, and objects may be missing. Restoring the wrong
// history is worse than restoring nothing, so the planner never guesses: it fails with a list of
// the choices.
//
// `usableTimelines` narrows the timelines down to those that the operator named. `planIn` finds the
// paths to the moment within one timeline, and `planAmong` decides between the timelines that have
// one. The terms are explained in docs/internals/backup.md.
import { assert } from "../../base/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { Archive } from "../archive/archive.ts";
import { findFork } from "../archive/forks.ts";
import { readManifest } from "../archive/manifest.ts";
import { heartbeatMs } from "../archive/batch.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import { byPoint, type Point, pointText, timeText } from "../archive/names.ts";
import type { Span, Timeline } from "../archive/timeline.ts";
import { candidatesOf, copyDoubtText, hasPeerUrl } from "../candidates.ts";
import {
  follows,
  inspectTimeline,
  inspectTimelines,
  lossText,
  type TimelineReport,
  timelineText,
} from "../inspect.ts";
import { withoutOvertakenSaves } from "../overtaken-saves.ts";
import { passedOverText } from "./passed-over.ts";
import { revisionAt } from "./times.ts";

/** A revision or a time. With neither, it is the newest moment. */
export interface Moment {
  readonly revision?: number;
  readonly timeMs?: number;
}

export interface Plan {
  readonly timeline: Timeline;
  /** The requested moment. */
  readonly at: Moment;
  /** The revision to restore. Its time is Infinity unless a time was requested. */
  readonly target: Point;
  /**
   * The paths that lead to the moment. The first has the least to replay, and the others are
   * fallbacks if it is damaged.
   */
  readonly spans: readonly Span[];
  /** Says why the backup may lack writes from before the moment. */
  readonly warning?: string | undefined;
  /** Names the other timelines with keys that the restore could have used. It is meant for standard error. */
  readonly passedOver?: string | undefined;
}

/** The operator has to choose with `--timeline`. The first line of the message says why. */
export class TimelineChoiceError extends Error {}

export interface PlanContext {
  readonly archive: Archive;
  readonly host: { readonly clock: Pick<Clock, "wallMs"> };
  /** The command's flag for the moment, which refusals name. Default: `--at`. */
  readonly momentFlag?: string;
}

const defaultMomentFlag = "--at";

/**
 * Returns the timelines that have a snapshot, or only those that `name` selects: a timeline, a
 * cluster ID, or `TIMELINE/RUN` for one branch.
 * @throws if there is none, or if the moment `at` may belong to a later timeline that has no
 * snapshot.
 */
export async function usableTimelines(
  archive: Archive,
  name = "",
  at?: Moment,
): Promise<Timeline[]> {
  return await usableAmong(archive, await archive.timelines(), name, at);
}

/** Like `usableTimelines`, for a storage that has already been listed. */
export async function usableAmong(
  archive: Archive,
  stored: readonly Timeline[],
  name: string,
  at: Moment | undefined,
): Promise<Timeline[]> {
  const all = stored.filter(({ snapshots }) => snapshots.length > 0);
  if (all.length === 0) throw new Error(`${archive.location} contains no complete snapshot`);
  const usable = name === "" ? all : await namedTimelines(archive, all, name);
  if (at === undefined || !(name === "" || isClusterId(name))) return usable;
  for (const later of stored.slice(stored.indexOf(usable.at(-1)!) + 1)) {
    if (later.snapshots.length > 0 || isEmpty(later) || !mayHold(later, at)) continue;
    const report = await inspectTimeline(archive, later);
    if (name !== "" && (report.clusterId ?? name.toLowerCase()) !== name.toLowerCase()) continue;
    throw new TimelineChoiceError(
      `timeline ${later.id} has no complete snapshot, so it cannot be restored: ` +
        `${timelineText(report)}. To restore an older timeline, ` +
        `select it with --timeline:${await choicesText(archive, usable)}`,
    );
  }
  return usable;
}

/** Returns true if no key was ever written, as after a start on empty disks. */
const isEmpty = ({ newest }: Timeline): boolean => newest.revision === 1;

const isClusterId = (name: string): boolean => /^[\da-f]+$/i.test(name);

/** Whether the moment could lie in this timeline, judging only by the names of its objects. */
const mayHold = ({ objects: [first], newest }: Timeline, { revision, timeMs }: Moment): boolean =>
  revision === undefined
    ? (timeMs ?? Infinity) >= first!.timeMs
    : first!.run.revision <= revision && revision <= newest.revision;

async function namedTimelines(
  archive: Archive,
  all: readonly Timeline[],
  name: string,
): Promise<Timeline[]> {
  const [id = "", run] = name.toLowerCase().split("/");
  const named: Timeline[] = [];
  for (const timeline of all) {
    const isNamed = isClusterId(id)
      ? (await inspectTimeline(archive, timeline)).clusterId === id
      : timeline.id.toLowerCase() === id;
    const chosen = run === undefined ? timeline : timeline.branch(run);
    if (isNamed && chosen !== undefined && chosen.snapshots.length > 0) named.push(chosen);
  }
  if (named.length > 0) return named;
  throw new Error(
    `there is no timeline ${name}. These backups are available:${await choicesText(archive, all)}`,
  );
}

/**
 * Plans the restore of a moment. Empty timelines are ignored if another one has keys.
 * @throws if no timeline contains the moment, if several do, or if the moment is ambiguous.
 */
export async function planRestore(
  context: PlanContext,
  timelines: readonly Timeline[],
  at: Moment,
): Promise<Plan> {
  const withKeys = timelines.filter((timeline) => !isEmpty(timeline));
  const considered = withKeys.length === 0 || at.revision === 1 ? timelines : withKeys;
  const chosen = await planAmong(context, considered, at);
  assert(chosen.spans.length > 0, "a plan has a path to its moment");
  const { revision } = chosen.target;
  assert(
    chosen.spans.every(
      ({ snapshot, end }) => snapshot.revision <= revision && revision <= end.revision,
    ),
    "every path of a plan contains its revision",
    revision,
  );
  assert(
    revision === (at.revision ?? revision),
    "a plan has the requested revision",
    revision,
    at.revision,
  );
  const others = withKeys.filter((timeline) => timeline !== chosen.timeline);
  const plan = { ...chosen, passedOver: passedOverText(others) };
  if (considered.at(-1) === timelines.at(-1)) return plan;
  const skipped = `the later timeline ${timelines.at(-1)!.id} contains no keys, so it is not used`;
  return { ...plan, warning: plan.warning === undefined ? skipped : `${plan.warning}; ${skipped}` };
}

/**
 * Plans the restore in each timeline, and returns the plan of the last one that contains the
 * moment. Several timelines may contain it only if they are parts of one history.
 */
async function planAmong(
  context: PlanContext,
  timelines: readonly Timeline[],
  at: Moment,
): Promise<Plan> {
  const { archive, momentFlag = defaultMomentFlag } = context;
  const plansWithin = async (slackMs: number): Promise<Plan[]> => {
    const plans: Plan[] = [];
    for (const timeline of timelines) {
      const plan = await planIn(context, timeline, at, slackMs);
      if (plan !== undefined) plans.push(plan);
    }
    return plans;
  };
  const isNewest = at.revision === undefined && at.timeMs === undefined;
  const hasChoice = timelines.length > 1;
  const inspectRivals = async (): Promise<TimelineReport[]> =>
    withoutOvertakenSaves(await inspectTimelines(archive, timelines));
  if (isNewest && hasChoice) {
    const rivals = await inspectRivals();
    const last = timelines.filter(({ id }) => id === rivals.at(-1)!.id);
    if (isLastCurrent(rivals)) return await planAmong(context, last, at);
  }
  const exact = await plansWithin(0);
  // The backup of an idle cluster uploads only once in `heartbeatMs`, so a timeline may also cover
  // a time shortly after its last upload.
  const mayBeIdle = at.timeMs !== undefined && (exact.length === 0 || hasChoice);
  const plans = mayBeIdle ? await plansWithin(heartbeatMs) : exact;
  // Drop a timeline whose writer stopped before the requested time, if one that began after it
  // contains that time.
  const fitting = plans.filter(
    (each) =>
      exact.some(({ timeline }) => timeline === each.timeline) ||
      !exact.some(({ timeline }) => timeline.objects[0]!.timeMs > each.timeline.lastWrite.timeMs),
  );
  const rivals = !isNewest && fitting.length > 1 ? await inspectRivals() : [];
  const preferred = fitting.filter(({ timeline }) => rivals.some(({ id }) => id === timeline.id));
  const plan = preferred.at(-1) ?? fitting.at(-1);
  const isAmbiguous = isNewest ? hasChoice : preferred.length !== 1 && !isOneHistory(rivals);
  if (isAmbiguous)
    throw new TimelineChoiceError(
      `several timelines match; choose one with --timeline:${await choicesText(archive, timelines)}`,
    );
  if (plan !== undefined) {
    const isExact = exact.some(({ timeline }) => timeline === plan.timeline);
    const warning =
      warningOf(plan, isExact) ?? (isNewest ? await headWarningOf(archive, plan) : undefined);
    return await refusingFork(archive, { ...plan, warning });
  }
  const problem = isNewest
    ? "the newest changes cannot be restored, because their object or an object before them is missing; " +
      `the backup had reached ${pointText(timelines[0]!.end)}`
    : `no backup covers ${at.timeMs === undefined ? `revision ${at.revision}` : timeText(at.timeMs)}`;
  throw new Error(
    `${problem}. Choose one of these restore points with ${momentFlag}:${await choicesText(archive, timelines)}`,
  );
}

/** Whether each timeline follows the one before it, as after a gap, a saved snapshot or a restore. */
const isOneHistory = (reports: readonly TimelineReport[]): boolean =>
  reports.every((report, at) => at === 0 || follows(report, reports[at - 1]!));

/**
 * Returns true if the last timeline supersedes all the others, through gaps, restores and
 * acknowledged losses.
 */
function isLastCurrent(reports: readonly TimelineReport[]): boolean {
  const [only, ...others] = candidatesOf(reports);
  if (others.length > 0 || only !== reports.at(-1)) return isOneHistory(reports);
  const since = reports.slice(
    Math.max(
      0,
      reports.findLastIndex(({ isRestored }) => isRestored),
    ),
  );
  return since
    .slice(1)
    .every((next, at) => follows(next, since[at]!) || replaces(next, since[at]!));
}

/**
 * Returns true if the same cluster, or one on its machines, has continued without the earlier
 * writes, and no loss is recorded. Usually an operator has acknowledged the loss, but that is a
 * guess: a loss that was missed leaves no marker either, and a writer that has the writes removes
 * it. This is why a plan names the timelines that it has passed over.
 */
const replaces = (later: TimelineReport, earlier: TimelineReport): boolean =>
  earlier.lostBy === undefined &&
  later.peerUrls !== undefined &&
  (earlier.clusterId === later.clusterId || hasPeerUrl(earlier, later.peerUrls));

/**
 * Returns a warning if the plan may lack writes from before the moment. `isExact` is false if the
 * requested time is after the timeline's last upload.
 */
function warningOf({ timeline, at, target }: Plan, isExact: boolean): string | undefined {
  if (!isExact) {
    const end = pointText(timeline.newestRestorable()!);
    return (
      `the backup ends at ${end}, ` +
      `so it does not include any writes between then and ${timeText(target.timeMs)}`
    );
  }
  const isNewest = at.revision === undefined && at.timeMs === undefined;
  if (!isNewest || timeline.newest.revision <= target.revision) return undefined;
  return `the cluster had reached ${pointText(timeline.newest)}, but the backup of that revision is incomplete`;
}

/**
 * Returns a warning if the last writer's head object is missing. Without it, the loss of that
 * writer's newest batches cannot be detected.
 */
async function headWarningOf(archive: Archive, { timeline }: Plan): Promise<string | undefined> {
  const { run } = timeline.lastWrite;
  if (timeline.heads.some((head) => head.run.id === run.id)) return undefined;
  const manifest = await readManifest(archive, timeline).catch((error: unknown) => {
    if (!(error instanceof DamagedObjectError)) throw error;
  });
  if (manifest?.keepsHead !== true) return undefined;
  return (
    "the head object of the last backup process is missing, " +
    "so it is not known whether that process stored later changes"
  );
}

/**
 * Returns the plan for a moment within one timeline, or undefined if the timeline cannot restore
 * it. A time up to `slackMs` after the last upload is taken to mean the newest revision.
 */
async function planIn(
  { archive, host, momentFlag = defaultMomentFlag }: PlanContext,
  timeline: Timeline,
  at: Moment,
  slackMs: number,
): Promise<Plan | undefined> {
  const [newest, marked, restorable] = [
    timeline.end,
    timeline.lastMarked,
    timeline.newestRestorable()!,
  ];
  // A missing object matters even if it had no revisions, because it may have changed users or
  // leases. A wrong stamp can put the end of such a span after the newest point.
  const isCutShort = (span: Span): boolean =>
    byPoint(span.end, newest) !== 0 && timeline.hasBatchesAfter(span);
  // The absence of later objects may mean an idle cluster, but not if some are known to be lost.
  const hasLostEnd = byPoint(restorable, newest) < 0;
  const { timeMs = Infinity } = at;
  const query = {
    timeMs,
    slackMs: hasLostEnd ? 0 : slackMs,
    nowMs: host.clock.wallMs(),
    momentFlag,
  };
  const found = at.timeMs === undefined ? undefined : await revisionAt(archive, timeline, query);
  const revision = at.timeMs === undefined ? (at.revision ?? newest.revision) : found?.revision;
  if (revision === undefined) return undefined;
  const target = { revision, timeMs };
  const leadingThere = (spans: Span[]): Span[] =>
    spans
      .filter(({ snapshot, end }) => byPoint(snapshot, target) <= 0 && revision <= end.revision)
      .toReversed()
      .toSorted(
        (a, b) =>
          b.end.revision - a.end.revision ||
          Number(isCutShort(a)) - Number(isCutShort(b)) ||
          byPoint(b.end, a.end),
      );
  const doubtful = timeline
    .longestSpans({ withDoubtful: true })
    .filter(({ link }) => link === "doubtful");
  const longest = timeline.longestSpans();
  const witnesses = found?.isOvertaken === true ? [found.span] : [];
  // In order of preference: the path of the writer that was running at the requested time, because
  // only it has the leases of that time; the longest paths; and those that may have a gap.
  const spans = [witnesses, longest, doubtful].flatMap(leadingThere);
  if (spans.length === 0 && found?.isSnapshotAhead === true) spans.push(found.span);
  const isNewest = at.revision === undefined && at.timeMs === undefined;
  // A newer snapshot was completed and has since lost parts, so the newest moment is out of reach.
  if (isNewest && byPoint(restorable, marked) < 0) return undefined;
  const whole = isNewest ? spans.filter((span) => !isCutShort(span)) : spans;
  return whole.length === 0 ? undefined : { timeline, at, target, spans: whole };
}

/**
 * Returns the plan, unless two clusters wrote different changes to its timeline and the moment is
 * after the point at which they diverged.
 */
async function refusingFork(archive: Archive, plan: Plan): Promise<Plan> {
  const { timeline, at } = plan;
  const fork = await findFork(archive, timeline);
  if (fork === undefined || (at.revision ?? Infinity) <= fork.revision) return plan;
  let text = "";
  const branches: TimelineReport[] = [];
  for (const { id } of fork.runs) {
    const branch = timeline.branch(id)!;
    if (branch.snapshots.length === 0) continue;
    const report = await inspectTimeline(archive, branch);
    branches.push(report);
    text += `\n  ${timeline.id}/${id}: up to revision ${branch.newest.revision}, ${timelineText(report)}`;
  }
  throw new TimelineChoiceError(
    `two clusters wrote different changes to timeline ${timeline.id} after revision ${fork.revision}; ` +
      `choose one with --timeline:${text}${copyDoubtText(branches)}`,
  );
}

/** For each timeline, its cluster and one line for each stretch of history that can be restored. */
export async function choicesText(
  archive: Archive,
  timelines: readonly Timeline[],
): Promise<string> {
  const reports = await inspectTimelines(archive, timelines);
  let text = "";
  for (const [index, timeline] of timelines.entries()) {
    let reached = 0;
    for (const { snapshot, end } of timeline.longestSpans()) {
      if (end.revision <= reached) continue;
      text += `\n  ${timeline.id}: ${pointText(snapshot)} to ${pointText(end)}`;
      reached = end.revision;
    }
    const report = reports[index]!;
    if (timelines.length > 1) text += `\n    ${timelineText(report)}`;
    const loss = lossText(report);
    if (loss !== undefined) text += `\n    ${loss}`;
  }
  return text + copyDoubtText(candidatesOf(reports));
}
