// Decides which timeline a writer continues.
//
// A cluster ID does not identify a history: a cluster that was restored or bootstrapped again may
// have the same ID as the old one. A writer therefore continues a timeline only if it can prove
// that the newest stored state is part of the cluster's history. It compares the last stored
// changes with those that the cluster still has or, if they are compacted, compares a stored hash.
import { assert } from "../../base/index.ts";
import type { Manifest } from "../archive/manifest.ts";
import { heartbeatMs, type Mark } from "../archive/batch.ts";
import { earlierAmong, isCopyOf, originalOf } from "../archive/copies.ts";
import {
  type DataLoss,
  readDataLosses,
  recordDataLoss,
  regainDataLoss,
} from "../archive/data-loss.ts";
import type { KeyError } from "../archive/envelope.ts";
import {
  manifestName,
  newTimeline,
  noParent,
  randomId,
  type Run,
  type Snapshot,
  timelineStartMs,
} from "../archive/names.ts";
import { isGivenUp } from "../archive/predecessor.ts";
import { leadsTo, type Timeline } from "../archive/timeline.ts";
import { isBeingWritten } from "../inspect.ts";
import { sleep } from "../waiting.ts";
import { compareTimeline } from "./compare-timeline.ts";
import {
  compareChanges,
  comparedTimelinesMax,
  compareHash,
  type Comparison,
  liveMarkOf,
  positionOf,
  type Stored,
  type Verdict,
} from "./comparison.ts";
import type { Context } from "./context.ts";
import { copiesWhenLeaving, mayContinue, originalsOf } from "./copy-timelines.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";
import type { Members, Position } from "./source.ts";
import { reportFailure } from "./status.ts";

/** Writers that begin a timeline at the same moment back off and retry, at most this many times. */
const newTimelineAttemptsMax = 6;
const newTimelinePauseMsMax = 500;

export interface Beginning {
  readonly run: Run;
  readonly position: Position;
  /** When `position` was requested. Slow backup storage may have delayed the writer since then. */
  readonly asked: Instant;
  /** The closing time of the batch that the run continues. */
  readonly parentEndMs?: number;
  /** Version of the users and roles that the run inherits; 0 when it inherits nothing. */
  readonly authVersion: number;
  /** The last revision at which the inherited users are known to be current. */
  readonly authKnownUntil: number;
  /** The newest snapshot from which the run can be restored. */
  readonly base: Snapshot | undefined;
  /** The run's manifest, which `findBeginning` has already stored. */
  readonly manifest: Manifest;
  /** A timeline with this cluster's ID that was not continued because it could not be compared. */
  readonly unproved: Timeline | undefined;
  /** Whether the timeline holds a snapshot or changes. */
  readonly hasData: boolean;
}

/**
 * Chooses a timeline or begins one, and stores the manifest of the new run. `intervalMs` is absent for a
 * single snapshot, whose run continues no other. `sharedTimeline` is the timeline that the writer has just
 * left because a copy of its cluster wrote to it.
 */
export async function findBeginning(
  context: Context,
  { intervalMs, sharedTimeline }: { intervalMs?: number; sharedTimeline?: string | undefined } = {},
): Promise<Beginning> {
  const { archive, host } = context;
  for (let attempts = 1; ; attempts++) {
    const ids = await archive.store.call("listTimelines");
    const beginning = await chooseBeginning(context, ids, intervalMs, sharedTimeline);
    const name = await writeManifest(context, beginning.run, beginning.manifest);
    if (beginning.hasData || attempts === newTimelineAttemptsMax) return beginning;
    // Check for a concurrent writer. If two each write and then list, at least one sees the other.
    const known = new Set([beginning.run.timeline, ...ids]);
    if ((await archive.store.call("listTimelines")).every((id) => known.has(id))) return beginning;
    await archive.remove(name).catch(() => {});
    await sleep(host.clock, host.random.below(newTimelinePauseMsMax));
  }
}

/** Stores a manifest, and returns the name of its object. */
export async function writeManifest(
  { archive, host }: Context,
  run: Run,
  manifest: Manifest,
): Promise<string> {
  const name = manifestName({ run, revision: manifest.mark.revision, timeMs: host.clock.wallMs() });
  await archive.write(name, [Buffer.from(JSON.stringify(manifest))]);
  return name;
}

async function chooseBeginning(
  context: Context,
  ids: readonly string[],
  intervalMs: number | undefined,
  sharedTimeline: string | undefined,
): Promise<Beginning> {
  const { source, host, writer, status } = context;
  const memberIds = context.local?.memberIds();
  const own = { ...(await source.members()), memberIds, writer, intervalMs, keepsHead: true };
  const run = { id: randomId(host.random), parent: noParent, sequence: 0 };
  const unlinked = { authVersion: 0, base: undefined, unproved: undefined, hasData: false };
  const knownCopies = await copiesWhenLeaving(context, ids, sharedTimeline);
  const found = await findOwnTimeline(context, ids, own, knownCopies ?? []);
  const { timeline, verdict, live } = found ?? {};
  if (timeline && live && verdict?.is === "same") {
    const [{ stored, revision }, { authVersion: _, ...position }] = [verdict, live];
    assert(
      revision <= position.revision,
      "a continued timeline is not ahead of its cluster",
      revision,
      position.revision,
    );
    const hash = stored.marks.findLast((mark) => mark.hash?.revision === revision)?.hash;
    const manifest = {
      ...own,
      mark: { ...position, authVersion: 0, hash },
      lastGapMs: Math.max(status.lastGapMs, stored.manifest?.lastGapMs ?? 0),
      holes: stored.manifest?.holes ?? [],
      beside: stored.manifest?.beside,
      knownCopies: stored.manifest?.knownCopies,
      earlier: earlierAmong(ids, host.clock.wallMs(), stored.manifest?.earlier),
      startRevision: stored.manifest?.startRevision,
    };
    const joined = { run: { ...run, timeline: timeline.id, revision }, hasData: hasData(timeline) };
    const known = { position, asked: found!.asked, authKnownUntil: revision };
    const beginning = { ...unlinked, ...joined, ...known, manifest };
    return intervalMs === undefined ? beginning : continuing(beginning, stored);
  }
  const isGap =
    (verdict?.is === "unknown" || verdict?.is === "damaged") && timeline!.changes.length > 0;
  const asked = instantOf(host.clock);
  const position = await positionOf(context);
  const { revision } = position;
  return {
    ...unlinked,
    position,
    asked,
    run: { ...run, timeline: newTimeline(host.clock.wallMs(), host.random), revision },
    authKnownUntil: revision,
    unproved: isGap ? timeline : undefined,
    manifest: {
      ...own,
      // The hash lets a second writer join before there is a snapshot.
      mark: { ...position, authVersion: 0, hash: await source.hash(revision) },
      lastGapMs: isGap ? host.clock.wallMs() : status.lastGapMs,
      holes: [],
      beside: sharedTimeline === undefined ? undefined : [sharedTimeline],
      knownCopies,
      earlier: earlierAmong(ids, host.clock.wallMs()),
      startRevision: revision,
    },
  };
}

const hasData = ({ objects, manifests }: Timeline): boolean => objects.length > manifests.length;

interface Compared {
  readonly timeline: Timeline;
  readonly verdict: Verdict;
  readonly live: Mark;
  readonly asked: Instant;
}

/**
 * Returns the timeline that the cluster continues, or else the last written one with its ID. If the cluster
 * lacks writes of that last timeline, this records a loss, unless a copy of the cluster made those writes.
 */
async function findOwnTimeline(
  context: Context,
  ids: readonly string[],
  members: Members,
  knownCopies: readonly string[],
): Promise<Compared | undefined> {
  let newest: Compared | undefined;
  let own: Compared | undefined;
  let lost: Timeline | undefined;
  const others: Others = {};
  let refused: { timeline: Timeline; error: KeyError }[] = [];
  let count = 0;
  const different: Timeline[] = [];
  const { regained, lacking } = await compareLosses(context);
  for (const id of new Set([...regained.map(({ timeline }) => timeline), ...ids])) {
    const timeline = await context.archive.recent(id);
    if (timeline === undefined) continue;
    // Read the cluster's state after the listing. No other writer of the same history can then have
    // stored a later state.
    const asked = instantOf(context.host.clock);
    const live = await liveMarkOf(context);
    const verdict = await compareTimeline(context, timeline, live);
    if (verdict.is === "same" && !(await mayContinue(context, verdict.stored, live, knownCopies)))
      continue;
    // An unreadable timeline, such as an archived one, is not a gap if a later timeline exists.
    if (verdict.is === "damaged" && others.last !== undefined) continue;
    if (verdict.is === "refused") {
      if (newest === undefined) refused.push({ timeline, error: verdict.error });
      continue;
    }
    // A timeline that we cannot decrypt may be the continuation of this one. It can be ignored only
    // if it provably belongs to a copy of the cluster.
    if (verdict.is !== "another cluster" && newest === undefined)
      refused = refused.filter((each) => !isOfCopy(each.timeline, timeline, live));
    if (verdict.is !== "another cluster" && refused.length > 0) break;
    if (verdict.is === "another cluster") {
      noteOther(others, verdict.stored, members, live);
      continue;
    }
    if (newest === undefined && hasData(timeline)) {
      newest = { timeline, verdict, live, asked };
      if (verdict.is === "different" || timeline.newest.revision === 1)
        lost = others.ahead ?? timeline;
    }
    if (verdict.is === "different") different.push(timeline);
    if (verdict.is === "same") own = { timeline, verdict, live, asked };
    if (own !== undefined || ++count === comparedTimelinesMax) break;
  }
  // If a copy wrote last, the writes that matter are in the timeline of its original.
  if (lost !== undefined && !knownCopies.includes(lost.id) && !wasWrittenByCopy(lost, own)) {
    for (const timeline of [lost, ...(await originalsOf(context, lost, different))])
      await reportDataLoss(context, timeline, newest!.live);
  } else if (lost === undefined && own === undefined && newest !== undefined) {
    // The copy's timeline could not be compared, for example because the cluster has compacted its revisions.
    for (const timeline of await originalsOf(context, newest.timeline, different))
      if (!knownCopies.includes(timeline.id)) await reportDataLoss(context, timeline, newest.live);
  }
  for (const { timeline, live } of lacking)
    if (!knownCopies.includes(timeline.id) && !wasWrittenByCopy(timeline, own))
      warnOfLoss(context, timeline, live);
  const otherIds = ids.filter((id) => id !== own?.timeline.id);
  await removeMarkers(context, regained, otherIds);
  if (own !== undefined) return own;
  if (refused.length > 0) throw refused[0]!.error;
  if (newest === undefined) await checkPredecessor(context, others);
  return newest;
}

/** Removes the markers of losses whose writes the cluster has again. It writes none of the timelines `ids`. */
async function removeMarkers(
  context: Context,
  regained: readonly DataLoss[],
  ids: readonly string[],
): Promise<void> {
  for (const loss of regained) {
    const otherIds = ids.filter((id) => id !== loss.timeline);
    await regainDataLoss(context.archive, loss, otherIds.slice(0, comparedTimelinesMax)).catch(
      (error: unknown) => reportFailure(context, error),
    );
  }
}

function wasWrittenByCopy(other: Timeline, own: Compared | undefined): boolean {
  if (own?.verdict.is !== "same") return false;
  return isCopyOf(other.id, originalOf(own.timeline, own.verdict.stored.manifest));
}

/**
 * Reports whether `other` belongs to another cluster, judging only by the names of its objects: it
 * begins ahead of this cluster, or it began while `own` was still being written.
 */
const isOfCopy = (other: Timeline, own: Timeline, live: Mark): boolean =>
  (own.newest.revision <= live.revision && other.objects[0]!.revision > live.revision) ||
  own.lastWrite.timeMs > timelineStartMs(other.id)! + heartbeatMs;

/** The last written timelines that hold keys under another cluster ID. */
interface Others {
  last?: Stored;
  /** The last one that shares a member name with this cluster. */
  namesake?: Stored;
  /** The last one that also shares a peer URL, which a copy on other machines would not. */
  sameAddress?: Stored;
  /**
   * The last one that shares a member name and is ahead of this cluster. Restored members get
   * another cluster ID, and return to the original ID when they start on empty disks.
   */
  ahead?: Timeline;
}

function noteOther(others: Others, stored: Stored, own: Members, live: Mark): void {
  const { timeline, manifest } = stored;
  if ((timeline.newestRestorable()?.revision ?? 1) === 1) return;
  others.last ??= stored;
  // One shared name is enough: members change, and the manifest is only updated at the next review.
  if (manifest?.members.some((name) => own.members.includes(name)) !== true) return;
  if (manifest.peerUrls?.some((url) => own.peerUrls.includes(url))) others.sameAddress ??= stored;
  others.namesake ??= stored;
  if (timeline.newest.revision > live.revision) others.ahead ??= timeline;
}

/**
 * Checks for data loss when the cluster's ID is new to the backup storage. If the cluster was
 * bootstrapped instead of restored, it has lost its predecessor's data. A new bootstrap can change
 * the ID, because the autopilot picks a new one each time and because new addresses also give one.
 */
async function checkPredecessor(context: Context, others: Others): Promise<void> {
  const { last, namesake, sameAddress } = others;
  const stored = sameAddress ?? namesake ?? last;
  if (stored === undefined) return;
  const { timeline, manifest } = stored;
  const written = { lastWriteMs: timeline.lastWrite.timeMs, intervalMs: manifest?.intervalMs };
  // An unrelated cluster, with other member names, may be using the same backup storage.
  if (namesake === undefined && isBeingWritten(written, context.host.clock.wallMs())) return;
  const live = await liveMarkOf(context);
  // Every revision takes a Raft entry, so only a restored cluster has more revisions than entries.
  if (live.revision > live.raftIndex!) return;
  const origin = await compareOrigin(context, stored, live);
  if (origin === "different" || (origin === "unknown" && timeline.newest.revision > live.revision))
    await reportDataLoss(context, timeline, live);
}

/**
 * Compares the cluster with the oldest stored data. A cluster shares that data with every timeline
 * that it was restored from.
 */
async function compareOrigin(
  context: Context,
  { timeline, marks }: Stored,
  live: Mark,
): Promise<Comparison> {
  if (live.revision === 1) return "different";
  for (const { hash } of marks) {
    if (hash === undefined || hash.revision === 1 || hash.revision > live.revision) continue;
    if ((await compareHash(context, hash)) === "same") return "same";
  }
  const first = timeline.changes.find(({ revision, run }) => revision > run.revision);
  if (first === undefined) return "unknown";
  return await compareChanges(context, timeline, Math.min(first.revision, live.revision));
}

/**
 * Returns the recorded losses whose timelines match the cluster again, for example because its volume
 * is back, and the timelines of the cluster's other losses.
 */
async function compareLosses(
  context: Context,
): Promise<{ regained: DataLoss[]; lacking: Pick<Compared, "timeline" | "live">[] }> {
  const { archive } = context;
  const regained: DataLoss[] = [];
  const lacking: Pick<Compared, "timeline" | "live">[] = [];
  for (const loss of await readDataLosses(archive)) {
    const [timeline, live] = [await archive.recent(loss.timeline), await liveMarkOf(context)];
    if (timeline === undefined) continue;
    const { is } = await compareTimeline(context, timeline, live);
    if (is === "same" || is === "restored") regained.push(loss);
    else if (loss.clusterId === live.clusterId) lacking.push({ timeline, live });
  }
  return { regained, lacking };
}

/**
 * Records a data loss. This must happen before the new timeline begins, because no writer would
 * detect the loss afterwards.
 */
async function reportDataLoss(context: Context, timeline: Timeline, live: Mark): Promise<void> {
  if ((timeline.newestRestorable()?.revision ?? 1) === 1) return;
  if (await isGivenUp(context.archive, timeline)) return;
  await recordDataLoss(context.archive, { clusterId: live.clusterId, timeline: timeline.id });
  warnOfLoss(context, timeline, live);
}

const warnOfLoss = ({ log }: Context, { id, newest }: Timeline, live: Mark): void =>
  log.warn(
    "the cluster has lost data: the backup contains writes that are missing from the cluster",
    {
      timeline: id,
      "backup-revision": newest.revision,
      "cluster-revision": live.revision,
      advice: `restore that timeline, or run: quorate backup acknowledge ${id}`,
    },
  );

/** Links the run to the last stored batch, if the comparison covered that batch's revision. */
function continuing(beginning: Beginning, { timeline, marks }: Stored): Beginning {
  const tip = timeline.changes.at(-1);
  if (tip?.revision !== beginning.run.revision) return beginning;
  const run = { ...beginning.run, parent: tip.run.id, sequence: tip.last + 1 };
  const base = timeline.spans().findLast((span) => leadsTo(span, run))?.snapshot;
  const { authVersion, authKnownUntil = tip.revision } = marks.at(-1)!;
  return { ...beginning, run, base, authVersion, authKnownUntil, parentEndMs: tip.timeMs };
}
