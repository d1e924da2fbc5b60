// Checks whether a backup is complete and up to date.
import { counted, formatDuration } from "../../base/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { Archive } from "../archive/archive.ts";
import { heartbeatMs } from "../archive/batch.ts";
import { isFromFuture, pointText } from "../archive/names.ts";
import type { Timeline } from "../archive/timeline.ts";
import type { TimelineReport } from "../inspect.ts";
import { sleep } from "../waiting.ts";

/** The time that an upload may take, beyond the writer's interval. */
const uploadMs = 5000;
/** A writer with a longer upload interval than this is not waited for. */
const awaitedIntervalMsMax = 30_000;
const listingPauseMs = 250;

/** One line for each stretch of revisions that cannot be restored. */
export const holesText = (timeline: Timeline): string[] =>
  timeline
    .holes()
    .map(
      ({ firstRevision, lastRevision }) =>
        `revisions ${firstRevision} to ${lastRevision} of timeline ${timeline.id} cannot be restored`,
    );

/** @throws when the newest moment that can be restored is older than `maxAgeMs`, or dated in the future. */
export function checkAge(
  { newestRestorable }: TimelineReport,
  nowMs: number,
  maxAgeMs: number,
): void {
  const newest = newestRestorable!;
  if (isFromFuture(newest, nowMs))
    throw new Error(`the backup's age is unknown: it ends in the future, at ${pointText(newest)}`);
  const ageMs = nowMs - newest.timeMs;
  if (ageMs > maxAgeMs) {
    throw new Error(
      `the backup is ${formatDuration(Math.ceil(ageMs / 1000) * 1000)} old, which is more than ` +
        `${formatDuration(maxAgeMs)}: it ends at ${pointText(newest)}`,
    );
  }
}

/**
 * Returns how long to wait for a running writer. For one that is too slow to wait for, `isOnTime`
 * says whether its last upload is recent enough.
 */
function allowanceOf(
  { intervalMs = 0, newestRestorable }: TimelineReport,
  clock: Clock,
): { waitMs: number; isOnTime: boolean } {
  const isSlow = intervalMs > awaitedIntervalMsMax;
  const ageMs = clock.wallMs() - newestRestorable!.timeMs;
  return {
    waitMs: isSlow ? 0 : intervalMs + uploadMs,
    isOnTime:
      isSlow && Math.abs(ageMs) <= Math.max(intervalMs, heartbeatMs) + intervalMs + uploadMs,
  };
}

/**
 * Waits for a running writer to store the users and roles of `authVersion`. `verify` restores the
 * newest moment, and is called again whenever the timeline has grown.
 * @throws if the backup does not catch up.
 */
export async function awaitUsers<Result extends { readonly authVersion: number }>(
  { archive, host: { clock } }: { archive: Archive; host: { clock: Clock } },
  report: TimelineReport,
  { authVersion, verify }: { authVersion: number; verify: (timeline: Timeline) => Promise<Result> },
  first: Result,
): Promise<Result> {
  const { waitMs, isOnTime } = allowanceOf(report, clock);
  const untilMs = clock.nowMs() + waitMs;
  let [result, endMs] = [first, report.newestRestorable!.timeMs];
  let isLast = false;
  while (result.authVersion < authVersion && !isOnTime) {
    if (isLast)
      throw new Error("the backup is missing the cluster's latest changes to users, roles or auth");
    await sleep(clock, listingPauseMs);
    isLast = clock.nowMs() >= untilMs;
    const timeline = await archive.timeline(report.id);
    const end = timeline?.newestRestorable();
    if (end === undefined)
      throw new Error(`timeline ${report.id} has disappeared from the backup storage`);
    if (end.timeMs !== endMs) [result, endMs] = [await verify(timeline!), end.timeMs];
  }
  return result;
}

/**
 * Waits for a running writer to store `revision`, and returns the timeline as it is then. A writer
 * with a long interval is not waited for, but its last upload must be within that interval.
 * @throws if the backup does not catch up.
 */
export async function awaitRevision(
  { archive, host: { clock } }: { archive: Archive; host: { clock: Clock } },
  report: TimelineReport,
  revision: number,
): Promise<Timeline> {
  const { id } = report;
  const { waitMs, isOnTime } = allowanceOf(report, clock);
  const untilMs = clock.nowMs() + waitMs;
  for (;;) {
    const timeline = await archive.timeline(id);
    const newest = timeline?.newestRestorable();
    if (timeline === undefined || newest === undefined)
      throw new Error(`timeline ${id} has disappeared from the backup storage`);
    if (newest.revision >= revision || isOnTime) return timeline;
    if (clock.nowMs() >= untilMs) {
      throw new Error(
        `the backup is ${counted(revision - newest.revision, "revision")} behind: it ends at ${pointText(newest)}, ` +
          `and the cluster is at revision ${revision}`,
      );
    }
    await sleep(clock, listingPauseMs);
  }
}
