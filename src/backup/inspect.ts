// What a store holds, from its listing and one small object of each timeline.
import { errorText } from "../base/index.ts";
import type { Archive } from "./archive/archive.ts";
import { heartbeatMs } from "./archive/batch.ts";
import { DamageError, KeyError } from "./archive/envelope.ts";
import { readManifest } from "./archive/manifest.ts";
import type { Point } from "./archive/names.ts";
import type { Hole, Timeline } from "./archive/timeline.ts";

export interface TimelineReport {
  readonly id: string;
  /** In hex. Undefined when it cannot be read; `unreadable` then says why. */
  readonly clusterId: string | undefined;
  /** The members' names. Undefined when unknown, as in a timeline of release 0.2. */
  readonly members: readonly string[] | undefined;
  readonly lastWriter: string | undefined;
  /** By the writers' clocks. */
  readonly firstWriteMs: number;
  readonly lastWriteMs: number;
  /** The last writer's `--interval`. Undefined for `backup save`, and when unknown. */
  readonly intervalMs: number | undefined;
  /** The newest moment that can be restored. Undefined without a complete snapshot. */
  readonly newestRestorable: Point | undefined;
  /** Revisions since the oldest scheduled snapshot that cannot be restored. */
  readonly holes: readonly Hole[];
  /** When a writer last found a gap in or just before this timeline; 0 for never. */
  readonly lastGapMs: number;
  readonly bytes: number;
  /** Why the cluster is unknown: a damaged object, or a missing key. */
  readonly unreadable: string | undefined;
}

/**
 * Reports on every timeline; the one written last comes last. It downloads no snapshot and no changes, so it
 * does not find damage inside them. `verifyBackup` does.
 * @throws when the store cannot be listed or read.
 */
export async function inspectStore(archive: Archive): Promise<TimelineReport[]> {
  const reports: TimelineReport[] = [];
  for (const timeline of await archive.timelines())
    reports.push(await inspectTimeline(archive, timeline));
  return reports;
}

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
    intervalMs: undefined,
    newestRestorable: end && { revision: end.revision, timeMs: end.timeMs },
    holes: timeline.holes(),
    lastGapMs: 0,
    bytes: timeline.objects.reduce((sum, { bytes }) => sum + bytes, 0),
    unreadable: undefined,
  };
  try {
    const manifest = await readManifest(archive, timeline);
    if (manifest !== undefined) {
      const { mark, members, writer: lastWriter, intervalMs, lastGapMs } = manifest;
      return { ...listed, clusterId: mark.clusterId, members, lastWriter, intervalMs, lastGapMs };
    }
    const snapshot = timeline.snapshots.at(-1);
    if (snapshot === undefined) return { ...listed, unreadable: "it has no complete snapshot" };
    return { ...listed, clusterId: (await archive.readMark(snapshot)).clusterId };
  } catch (error) {
    if (!(error instanceof DamageError || error instanceof KeyError)) throw error;
    return { ...listed, unreadable: errorText(error) };
  }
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
  return `cluster ${clusterId}${names}, last written ${new Date(lastWriteMs).toISOString()}${writer}`;
}

const printable = (name: string): string => name.replaceAll(/\p{C}/gu, "?");
