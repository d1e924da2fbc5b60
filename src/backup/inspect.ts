// Summarizes the contents of the backup storage, from its listing and one small object per
// timeline.
import { errorText } from "../base/index.ts";
import type { Archive } from "./archive/archive.ts";
import { knownCopiesIn, type MemberIds, readManifest } from "./archive/manifest.ts";
import { heartbeatMs } from "./archive/batch.ts";
import { type LossRecords, readLossRecords } from "./archive/data-loss.ts";
import { DamagedObjectError, KeyError } from "./archive/envelope.ts";
import { jitterMs, onDemand, type Point, timelineStartMs } from "./archive/names.ts";
import { runEndsOf } from "./archive/run-ends.ts";
import type { Hole, Timeline } from "./archive/timeline.ts";
import { ownersOf, startedBeside, type TimelineState } from "./loss-rules.ts";

export interface TimelineReport extends TimelineState {
  /** In hex. Undefined when it cannot be read; `unreadable` then says why. */
  readonly clusterId: string | undefined;
  /** The members' names. Undefined when unknown, as in a timeline without a manifest. */
  readonly members: readonly string[] | undefined;
  /** The members' peer URLs. Undefined if the manifest lacks them. */
  readonly peerUrls?: readonly string[] | undefined;
  readonly memberIds?: MemberIds | undefined;
  /** The timelines that other clusters were seen to be writing at the same time. */
  readonly beside?: readonly string[] | undefined;
  /** The revision at which it began. Undefined if the manifest lacks it. */
  readonly startRevision?: number | undefined;
  /** True if its cluster's revision is higher than its Raft index, which only a restore can cause. */
  readonly isRestored?: boolean;
  readonly lastWriter: string | undefined;
  /** By the writers' clocks. */
  readonly firstWriteMs: number;
  readonly lastWriteMs: number;
  readonly lastManifestMs?: number | undefined;
  /** True if a clock jumped back near the end, so the last write may be later than `lastWriteMs`. */
  readonly endsMisdated?: boolean;
  /** The last writer's `--interval`. Undefined for `backup save`, and when unknown. */
  readonly intervalMs: number | undefined;
  /** True if it has saved snapshots, and nothing from a continuous backup. */
  readonly hasOnlySaves?: boolean;
  /** The newest moment that can be restored. Undefined without a complete snapshot. */
  readonly newestRestorable: Point | undefined;
  /** Revisions since the oldest scheduled snapshot that cannot be restored. */
  readonly holes: readonly Hole[];
  /** When a writer last found a gap in or just before this timeline; 0 for never. */
  readonly lastGapMs: number;
  /** The revision of its oldest object, and the highest revision of any object. */
  readonly firstRevision: number;
  readonly lastRevision: number;
  /**
   * The ID of a cluster that has lost these writes, until that is acknowledged. Set by
   * `inspectTimelines`.
   */
  readonly lostBy?: string | undefined;
  /** The timelines that own that loss. This field and the next four are set by `inspectTimelines`. */
  readonly lossOwners?: readonly string[];
  /** True if only clusters that started next to its running writer have recorded that loss. */
  readonly hasOutlivedLoss?: boolean;
  /** The timelines with its cluster ID that started next to its running writer. */
  readonly copies?: readonly string[];
  /** The timelines whose writers found this one in the storage, and did not continue it. */
  readonly seenBy?: readonly string[];
  /** Those of `seenBy` that lacked its writes, whether or not that is acknowledged. */
  readonly lackedBy?: readonly string[];
  /** The running cluster writes it. Set by `relateToCluster`. */
  readonly isOwn?: boolean;
  /** A copy of the running cluster wrote it. Set by `relateToCluster`. */
  readonly isOfCopy?: boolean;
  /** Why `relateToCluster` could not tell whether the running cluster writes it. */
  readonly uncompared?: string;
  /** Why the cluster is unknown: a damaged object, or a missing key. */
  readonly unreadable: string | undefined;
  /** True if it is unreadable because of the encryption key. */
  readonly lacksKey?: boolean;
}

/**
 * Reports on every timeline, with the most recently written one last. It downloads neither
 * snapshots nor changes, so it does not find damage inside them. Use `verifyBackup` for that.
 * @throws if the storage cannot be listed or read.
 */
export const inspectStore = async (archive: Archive): Promise<TimelineReport[]> =>
  await inspectTimelines(archive, await archive.timelines());

export async function inspectTimelines(
  archive: Archive,
  timelines: Iterable<Timeline> | AsyncIterable<Timeline>,
): Promise<TimelineReport[]> {
  const records = await readLossRecords(archive);
  const reports: TimelineReport[] = [];
  for await (const timeline of timelines) reports.push(await inspectTimeline(archive, timeline));
  return withLosses(reports, records);
}

function withLosses(reports: readonly TimelineReport[], records: LossRecords): TimelineReport[] {
  // Several clusters may have started empty in a row. Report the last of them.
  const beganMs = new Map(reports.map(({ clusterId, firstWriteMs }) => [clusterId, firstWriteMs]));
  const order = (id: string): number => beganMs.get(id) ?? 0;
  const markers = records.markers.toSorted((a, b) => order(a.clusterId) - order(b.clusterId));
  return reports.map((report) => {
    const own = markers.filter(({ timeline }) => timeline === report.id);
    const facts = records.facts.filter(({ timeline }) => timeline === report.id);
    const about = { ...records, facts };
    const siblings = reports.filter((other) => other !== report && haveSameId(other, report));
    const copies = siblings.map(({ id }) => id).filter((id) => startedBeside(id, report, about));
    const lossOwners = own.flatMap((marker) => ownersOf(marker, about));
    return {
      ...report,
      lostBy: own.at(-1)?.clusterId,
      lossOwners,
      hasOutlivedLoss:
        // A marker without an owner may stand for any cluster's loss.
        lossOwners.length > 0 &&
        own.every(({ clusterId }) => clusterId === report.clusterId) &&
        lossOwners.every((id) => copies.includes(id)),
      copies,
      seenBy: facts.map(({ owner }) => owner),
      lackedBy: facts
        .filter(({ kind }) => kind === "lacks" || kind === "waives")
        .map(({ owner }) => owner),
    };
  });
}

/**
 * Returns when a timeline began. Retention removes its first objects, but its name still has the
 * time, to the second.
 */
export const beganMs = ({ id, firstWriteMs }: TimelineReport): number =>
  Math.min(firstWriteMs, (timelineStartMs(id) ?? Infinity) + 1000);

export const haveSameId = (one: TimelineReport, other: TimelineReport): boolean =>
  one.clusterId !== undefined && one.clusterId === other.clusterId;

/** For commands that see only the storage. A running cluster's own losses come from `lossesOf`. */
export const isLost = ({ lostBy, hasOutlivedLoss }: TimelineReport): boolean =>
  lostBy !== undefined && hasOutlivedLoss !== true;

/** Says who lacks the timeline's writes, but not which side is right. Returns undefined if no loss is recorded. */
export function lossText({ lostBy, lossOwners = [] }: TimelineReport): string | undefined {
  if (lostBy === undefined) return undefined;
  if (lossOwners.length > 1)
    return `it has writes that timelines ${lossOwners.toSorted().join(", ")} lack`;
  const owner = lossOwners.length === 0 ? "another timeline" : `timeline ${lossOwners[0]}`;
  return `it has writes that ${owner} lacks`;
}

/**
 * Returns true if a run's last timestamp is earlier than one shortly before it, or than the
 * timeline's first.
 */
const endsMisdated = (timeline: Timeline): boolean =>
  timeline
    .changesOfRuns()
    .some((objects) =>
      [timeline.objects[0]!, ...objects.slice(-8)].some(
        ({ timeMs }) => timeMs > objects.at(-1)!.timeMs + jitterMs,
      ),
    );

const hasOnlySaves = ({ snapshots, changes }: Timeline): boolean =>
  changes.length === 0 &&
  snapshots.length > 0 &&
  snapshots.every(({ period }) => period === onDemand);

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
    hasOnlySaves: hasOnlySaves(timeline),
    newestRestorable: end && { revision: end.revision, timeMs: end.timeMs },
    holes: timeline.holes(),
    ends: runEndsOf(timeline.heads),
    lastManifestMs: timeline.manifests.at(-1)?.timeMs,
    lastGapMs: 0,
    firstRevision: timeline.objects[0]!.revision,
    lastRevision: timeline.newest.revision,
    unreadable: undefined,
  };
  try {
    const manifest = await readManifest(archive, timeline);
    if (manifest !== undefined) {
      const { mark, members, writer: lastWriter, intervalMs, lastGapMs } = manifest;
      const { peerUrls, beside, recordsOwners, memberIds, startRevision } = manifest;
      const isRestored = mark.revision > (mark.raftIndex ?? Infinity);
      const cluster = { clusterId: mark.clusterId, members, peerUrls, memberIds, isRestored };
      const others = { beside, recordsOwners, knownCopies: knownCopiesIn(manifest, timeline) };
      return { ...listed, ...cluster, ...others, startRevision, lastWriter, intervalMs, lastGapMs };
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
 * Returns true if `later` can be treated as a continuation of the same history: it began after
 * `earlier` had ended, and not at a lower revision. A restored cluster has a new ID, and must begin
 * exactly where the backup ended.
 */
export const follows = (later: TimelineReport, earlier: TimelineReport): boolean =>
  earlier.lostBy === undefined &&
  earlier.clusterId !== undefined &&
  earlier.lastWriteMs <= later.firstWriteMs + jitterMs &&
  (earlier.clusterId === later.clusterId
    ? earlier.lastRevision <= later.firstRevision
    : earlier.lastRevision === later.firstRevision && later.firstRevision > 1);

/** Whether the timeline was written so recently that it may have a running writer. */
export const isBeingWritten = (
  { lastWriteMs, intervalMs = 0 }: Pick<TimelineReport, "lastWriteMs" | "intervalMs">,
  nowMs: number,
): boolean => nowMs - lastWriteMs < Math.max(5 * heartbeatMs, 2 * intervalMs);

/** Describes a timeline in one line. */
export function timelineText(report: TimelineReport): string {
  const { clusterId = "unknown", members = [], lastWriter, lastWriteMs } = report;
  const names = members.length === 0 ? "" : ` (${members.map(printable).join(", ")})`;
  const writer = lastWriter === undefined ? "" : ` by ${printable(lastWriter)}`;
  return `cluster ${clusterId}${names}, last written ${new Date(lastWriteMs).toISOString()}${writer}${keyText(report)}`;
}

/**
 * Says that the encryption key is missing. Such a timeline would otherwise look like another
 * cluster's.
 */
export const keyText = ({ lacksKey, unreadable = "" }: TimelineReport): string =>
  lacksKey === true ? `, cannot be read: ${printable(unreadable)}` : "";

export const printable = (name: string): string => name.replaceAll(/\p{C}/gu, "?");
