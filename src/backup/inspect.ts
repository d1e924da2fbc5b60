// What a store holds, from its listing and one small object of each timeline.
import { errorText } from "../base/index.ts";
import type { Archive } from "./archive/archive.ts";
import { readManifest } from "./archive/manifest.ts";
import { heartbeatMs } from "./archive/batch.ts";
import { readDataLosses } from "./archive/data-loss.ts";
import { DamagedObjectError, KeyError } from "./archive/envelope.ts";
import { jitterMs, type Point } from "./archive/names.ts";
import type { Hole, Timeline } from "./archive/timeline.ts";

export interface TimelineReport {
  readonly id: string;
  /** In hex. Undefined when it cannot be read; `unreadable` then says why. */
  readonly clusterId: string | undefined;
  /** The members' names. Undefined when unknown, as in a timeline of release 0.2. */
  readonly members: readonly string[] | undefined;
  /** The members' peer URLs. Releases up to 0.4 did not record them. */
  readonly peerUrls?: readonly string[] | undefined;
  /** The timelines of other clusters that its writers saw grow. */
  readonly beside?: readonly string[] | undefined;
  /** Its cluster has more revisions than entries in its log, which only a restore brings about. */
  readonly isRestored?: boolean;
  readonly lastWriter: string | undefined;
  /** By the writers' clocks. */
  readonly firstWriteMs: number;
  readonly lastWriteMs: number;
  /** A clock has jumped back near the end, so it may have been written later than `lastWriteMs`. */
  readonly endsMisdated?: boolean;
  /** The last writer's `--interval`. Undefined for `backup save`, and when unknown. */
  readonly intervalMs: number | undefined;
  /** The newest moment that can be restored. Undefined without a complete snapshot. */
  readonly newestRestorable: Point | undefined;
  /** Revisions since the oldest scheduled snapshot that cannot be restored. */
  readonly holes: readonly Hole[];
  /** When a writer last found a gap in or just before this timeline; 0 for never. */
  readonly lastGapMs: number;
  /** The revision at which its oldest object was written, and the highest that it names. */
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** The id of a cluster that lacks its writes, while that is unacknowledged. Set by `inspectTimelines`. */
  readonly lostBy?: string | undefined;
  /** Why the cluster is unknown: a damaged object, or a missing key. */
  readonly unreadable: string | undefined;
  /** The cause is the key. */
  readonly lacksKey?: boolean;
}

/**
 * Reports on every timeline; the one written last comes last. It downloads no snapshot and no changes, so it
 * does not find damage inside them. `verifyBackup` does.
 * @throws when the store cannot be listed or read.
 */
export const inspectStore = async (archive: Archive): Promise<TimelineReport[]> =>
  await inspectTimelines(archive, await archive.timelines());

export async function inspectTimelines(
  archive: Archive,
  timelines: Iterable<Timeline> | AsyncIterable<Timeline>,
): Promise<TimelineReport[]> {
  const losses = await readDataLosses(archive);
  const reports: TimelineReport[] = [];
  for await (const timeline of timelines) reports.push(await inspectTimeline(archive, timeline));
  // Several clusters may have started empty, one after the other. The last one counts.
  const beganMs = new Map(reports.map(({ clusterId, firstWriteMs }) => [clusterId, firstWriteMs]));
  const order = (id: string): number => beganMs.get(id) ?? 0;
  losses.sort((a, b) => order(a.clusterId) - order(b.clusterId));
  const lost = new Map(losses.map(({ timeline, clusterId }) => [timeline, clusterId]));
  return reports.map((report) => ({ ...report, lostBy: lost.get(report.id) }));
}

/** Whether the last stamp of a writer is earlier than one shortly before it, or than the timeline's first. */
const endsMisdated = (timeline: Timeline): boolean =>
  timeline
    .changesOfRuns()
    .some((objects) =>
      [timeline.objects[0]!, ...objects.slice(-8)].some(
        ({ timeMs }) => timeMs > objects.at(-1)!.timeMs + jitterMs,
      ),
    );

export async function inspectTimeline(
  archive: Archive,
  timeline: Timeline,
): Promise<TimelineReport> {
  const end = timeline.newestRestorable();
  const listed: TimelineReport = {
    id: timeline.id,
    clusterId: undefined,
    members: undefined,
    lastWriter: undefined,
    firstWriteMs: timeline.objects[0]!.timeMs,
    lastWriteMs: timeline.lastWrite.timeMs,
    endsMisdated: endsMisdated(timeline),
    intervalMs: undefined,
    newestRestorable: end && { revision: end.revision, timeMs: end.timeMs },
    holes: timeline.holes(),
    lastGapMs: 0,
    firstRevision: timeline.objects[0]!.revision,
    lastRevision: timeline.newest.revision,
    unreadable: undefined,
  };
  try {
    const manifest = await readManifest(archive, timeline);
    if (manifest !== undefined) {
      const { mark, members, writer: lastWriter, intervalMs, lastGapMs } = manifest;
      const { peerUrls, beside } = manifest;
      const isRestored = mark.revision > (mark.raftIndex ?? Infinity);
      const cluster = { clusterId: mark.clusterId, members, peerUrls, isRestored };
      return { ...listed, ...cluster, beside, lastWriter, intervalMs, lastGapMs };
    }
    const snapshot = timeline.snapshots.at(-1);
    if (snapshot === undefined) return { ...listed, unreadable: "it has no complete snapshot" };
    return { ...listed, clusterId: (await archive.readMark(snapshot)).clusterId };
  } catch (error) {
    if (!(error instanceof DamagedObjectError || error instanceof KeyError)) throw error;
    return { ...listed, unreadable: errorText(error), lacksKey: error instanceof KeyError };
  }
}

/**
 * Whether `later` can be taken for the same history going on: it began after `earlier` had ended, and not at
 * a lower revision. A restored cluster has a new id, and begins where the backup ended.
 */
export const follows = (later: TimelineReport, earlier: TimelineReport): boolean =>
  earlier.lostBy === undefined &&
  earlier.clusterId !== undefined &&
  earlier.lastWriteMs <= later.firstWriteMs + jitterMs &&
  (earlier.clusterId === later.clusterId
    ? earlier.lastRevision <= later.firstRevision
    : earlier.lastRevision === later.firstRevision && later.firstRevision > 1);

/** The timelines that may hold a history which no other has, each with the reason. */
export function irreplaceable(reports: readonly TimelineReport[]): Map<string, string> {
  const restorable = reports.filter(({ newestRestorable }) => newestRestorable !== undefined);
  const newest = new Map(restorable.map((report) => [report.clusterId, report]));
  const reasons = new Map<string, string>();
  for (const report of restorable) {
    const { id, clusterId, lostBy, unreadable } = report;
    if (clusterId === undefined)
      reasons.set(id, `may contain the only backup of a cluster: ${unreadable}`);
    else if (lostBy !== undefined) reasons.set(id, "contains writes that its cluster has lost");
    else if (newest.get(clusterId) === report)
      reasons.set(id, `contains the newest backup of ${timelineText(report)}`);
  }
  return reasons;
}

/** Whether the timeline was written so recently that it may have a running writer. */
export const isBeingWritten = (
  { lastWriteMs, intervalMs = 0 }: Pick<TimelineReport, "lastWriteMs" | "intervalMs">,
  nowMs: number,
): boolean => nowMs - lastWriteMs < Math.max(5 * heartbeatMs, 2 * intervalMs);

/** One line that tells timelines apart. */
export function timelineText(report: TimelineReport): string {
  const { clusterId = "unknown", members = [], lastWriter, lastWriteMs } = report;
  const names = members.length === 0 ? "" : ` (${members.map(printable).join(", ")})`;
  const writer = lastWriter === undefined ? "" : ` by ${printable(lastWriter)}`;
  return `cluster ${clusterId}${names}, last written ${new Date(lastWriteMs).toISOString()}${writer}${keyText(report)}`;
}

/** Without this, a timeline that lacks its key would look like a stranger's. */
export const keyText = ({ lacksKey, unreadable = "" }: TimelineReport): string =>
  lacksKey === true ? `, cannot be read: ${printable(unreadable)}` : "";

export const printable = (name: string): string => name.replaceAll(/\p{C}/gu, "?");
