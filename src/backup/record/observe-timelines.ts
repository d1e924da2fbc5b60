// Compares a starting writer's cluster with the stored timelines, for the decision in choose-timeline.ts.
// A comparison lists a whole timeline, which can take minutes, so most of this file selects the timelines
// that are worth one. The rules are frozen (docs/internals/backup.md).
//
// Nothing here writes, but a timeline that is left out cannot be reported as lost:
// - `needsComparison` and `findUnderOtherIds` skip those that were replaced or acknowledged, and those of
//   clusters with other addresses or member names.
// - `isNewerThanOwn` selects the possible predecessors by their timestamps, for lost-predecessor.ts.
import { assert } from "../../base/index.ts";
import { heartbeatMs, type Mark } from "../archive/batch.ts";
import { type LossRecords, readLossRecords } from "../archive/data-loss.ts";
import type { KeyError } from "../archive/envelope.ts";
import { knownCopiesIn } from "../archive/manifest.ts";
import { newTimeline, timelineStartMs } from "../archive/names.ts";
import { isGivenUp } from "../archive/predecessor.ts";
import { endOf, listHeads, runEndsOf } from "../archive/run-ends.ts";
import type { Timeline } from "../archive/timeline.ts";
import { currentFacts, isAcknowledged, isReplaced, type TimelineState } from "../loss-rules.ts";
import type { ComparedTimeline, Observation } from "./choose-timeline.ts";
import { compareTimeline, unlessLocked } from "./compare-timeline.ts";
import {
  compareAcrossIds,
  comparedTimelinesMax,
  isReadable,
  liveMarkOf,
  sharesCompactedHistory,
  type Stored,
  type Verdict,
} from "./comparison.ts";
import type { Context } from "./context.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";
import { alarmsOf, Predecessors, stateOf } from "./lost-predecessor.ts";
import { findUnderOtherIds } from "./other-cluster-ids.ts";
import { readOtherManifest } from "./other-manifest.ts";
import type { Members } from "./source.ts";

/** Once the search for the cluster's own timeline is over, a loss is looked for among this many timelines. */
const checkedTimelinesMax = 100;

/** The result of comparing one timeline with the cluster. */
export interface Compared {
  readonly timeline: Timeline;
  readonly manifest: Stored["manifest"];
  readonly verdict: Verdict;
  /** The cluster's state, which was read after the timeline was listed. */
  readonly live: Mark;
  /** When `live` was requested. */
  readonly asked: Instant;
}

/** Returns false for a timeline whose writers have stored only their manifests. */
export const hasData = ({ objects, manifests }: Timeline): boolean =>
  objects.length > manifests.length;

/**
 * Returns the input of the decision as `seen`, and the details of the timelines with the cluster's own ID as
 * `comparisons`. `ids` are all timelines, with the last written one first.
 *
 * 1. Finds the cluster's own timeline among those with its ID. Without a match, the last written one that has
 *    data stands for it.
 * 2. Finds the predecessor, whose place this cluster has taken, because a new bootstrap can change the ID.
 * 3. Compares the timelines that were written from the same address under other IDs. It skips those that our
 *    writer has seen growing, because clusters in separate networks can have the same peer URLs.
 * 4. Reads what may excuse each timeline that differs. An operator may have given one up at the bootstrap
 *    guard. If a compaction has prevented a comparison, the decision relies on recorded facts instead. For
 *    that, it must know which of these timelines have the cluster's history up to the compaction.
 *
 * @throws KeyError if a timeline that cannot be decrypted may be the cluster's current one.
 */
export async function observeTimelines(
  context: Context,
  ids: readonly string[],
  members: Members,
): Promise<{ seen: Observation; comparisons: Compared[] }> {
  const { archive, host, source } = context;
  const { clusterId } = await source.position();
  const records = await readLossRecords(archive);
  const predecessors = new Predecessors(context, members);
  const comparisons = await compareUnderOwnId(context, { ids, clusterId, records }, predecessors);
  const ownComparison =
    longestMatch(comparisons) ?? comparisons.find(({ timeline }) => hasData(timeline));
  const predecessor = await predecessors.find(ownComparison);
  const lostPredecessor = predecessor?.isLost === true ? predecessor : undefined;
  // Another empty start must not end an alarm, whatever it does to the cluster ID and the address.
  const alarmed = predecessor === undefined ? [] : alarmsOf(predecessor, records);
  const neighbourIds =
    ownComparison?.verdict.is === "different" ? [] : (ownComparison?.manifest?.beside ?? []);
  const skippedIds = new Set([...neighbourIds, ...comparisons.map(({ timeline }) => timeline.id)]);
  const otherIdTimelines = await findUnderOtherIds(
    context,
    ids.slice(0, checkedTimelinesMax).filter((id) => !skippedIds.has(id)),
    {
      clusterId,
      alarmed,
      members: [...members.members, ...(lostPredecessor?.manifest?.members ?? [])],
      peerUrls: [...members.peerUrls, ...(lostPredecessor?.manifest?.peerUrls ?? [])],
    },
    records,
  );
  // Whoever restored a cluster has chosen its data, so only timelines that have an alarm are compared then.
  const isRestored = ownComparison === undefined && lostPredecessor === undefined;
  const otherIdComparisons = await compareUnderOtherIds(
    context,
    otherIdTimelines.filter(({ id }) => !isRestored || alarmed.includes(id)),
  );
  const allComparisons = [...comparisons, ...otherIdComparisons].toSorted(
    (a, b) => ids.indexOf(a.timeline.id) - ids.indexOf(b.timeline.id),
  );
  const different = allComparisons.filter(({ verdict }) => verdict.is === "different");
  const givenUp: string[] = [];
  for (const { timeline } of lostPredecessor === undefined
    ? different
    : [...different, lostPredecessor])
    if (await isGivenUp(archive, timeline)) givenUp.push(timeline.id);
  const sharingHistory: string[] = [];
  if (
    ownComparison?.verdict.is !== "same" &&
    allComparisons.some(({ verdict }) => verdict.is === "unknown")
  )
    for (const { timeline, live } of different)
      if (await unlessLocked(context, timeline, sharesCompactedHistory(context, timeline, live)))
        sharingHistory.push(timeline.id);
  const seen = {
    clusterId,
    newId: newTimeline(host.clock.wallMs(), host.random),
    ids,
    compared: allComparisons.map((one) => ({
      ...comparedTimelineOf(one),
      isInPredecessor: comparisons.includes(one) && isInPredecessor(one, lostPredecessor, records),
    })),
    lostPredecessor: lostPredecessor && stateOf(lostPredecessor.timeline),
    succeeded: isRestored ? otherIdTimelines : [],
    sharingHistory,
    givenUp,
    // The comparisons can take long, and a loss that was acknowledged meanwhile must not be recorded again.
    records: records.markers.length === 0 ? records : await readLossRecords(archive),
  };
  return { seen, comparisons };
}

/**
 * Compares the timelines in the order of `ids`, and returns those with the cluster's ID and the unreadable
 * ones. Those with other IDs are added to `predecessors`, if they were written after the cluster's own.
 */
async function compareUnderOwnId(
  context: Context,
  { ids, clusterId, records }: Pick<Observation, "ids" | "clusterId" | "records">,
  predecessors: Predecessors,
): Promise<Compared[]> {
  const comparisons: Compared[] = [];
  const refused: { timeline: Timeline; error: KeyError }[] = [];
  for (const [at, id] of ids.entries()) {
    // A marked timeline is always compared, because the cluster may have its writes again.
    const isMarked = records.markers.some(({ timeline }) => timeline === id);
    if (!isMarked && isSearchOver(comparisons))
      if (
        at >= checkedTimelinesMax ||
        !(await needsComparison(context, id, { clusterId, records }, longestMatch(comparisons)))
      )
        continue;
    const compared = await listAndCompare(context, id);
    if (compared === undefined) continue;
    const { timeline, verdict, live } = compared;
    const isNewerThanOwn = !comparisons.some((one) => hasData(one.timeline));
    if (verdict.is === "another cluster") {
      if (isNewerThanOwn) predecessors.add(verdict.stored, live);
    } else if (verdict.is === "refused") {
      if (isNewerThanOwn) refused.push({ timeline, error: verdict.error });
    } else if (isReadable(verdict) || predecessors.isEmpty) {
      // An unreadable timeline, such as an archived one, is not a gap if a later timeline exists.
      comparisons.push(compared);
    }
  }
  // Beginning a new timeline would hide a wrong key file, so fail unless the key is another cluster's.
  for (const { timeline, error } of refused)
    if (!isLockedByOtherCluster(timeline, comparisons[0])) throw error;
  return comparisons;
}

/** Compares only the data, because the IDs are known to differ. A timeline without its key counts as different. */
async function compareUnderOtherIds(
  context: Context,
  timelines: readonly TimelineState[],
): Promise<Compared[]> {
  const comparisons: Compared[] = [];
  for (const { id } of timelines) {
    const compared = await listAndCompare(context, id);
    if (compared?.verdict.is !== "another cluster") continue;
    const comparison = compareAcrossIds(context, compared.verdict.stored, compared.live);
    const verdict = await unlessLocked(context, compared.timeline, comparison);
    assert(verdict?.is !== "same", "a timeline of another cluster ID is never continued");
    comparisons.push({ ...compared, verdict: verdict ?? { is: "different" } });
  }
  return comparisons;
}

/** A timeline that ends early also matches, so the cluster's own is the match with the highest revision. */
const longestMatch = (comparisons: readonly Compared[]): Compared | undefined =>
  comparisons
    .filter(({ verdict }) => verdict.is === "same")
    .toSorted((a, b) => b.timeline.newest.revision - a.timeline.newest.revision)[0];

/** Returns true once the cluster's own timeline is found, or is no longer looked for. */
const isSearchOver = (comparisons: readonly Compared[]): boolean =>
  comparisons.length >= comparedTimelinesMax ||
  comparisons.some(({ verdict }) => verdict.is === "same");

/**
 * Decides from a timeline's heads and one manifest whether to compare it after the search is over. That is
 * needed if it has the cluster's ID, and either may be a longer match than `match`, or has been written
 * since it was last followed or acknowledged. A timeline without heads is always compared.
 */
async function needsComparison(
  context: Context,
  id: string,
  { clusterId, records }: Pick<Observation, "clusterId" | "records">,
  match: Compared | undefined,
): Promise<boolean> {
  const heads = await listHeads(context.archive, id);
  const state = { id, ends: runEndsOf(heads) };
  const isFollowed = currentFacts(state, records).some(({ kind }) => kind === "follows");
  const { revision } = endOf(state.ends);
  const mayMatchLonger =
    match !== undefined &&
    revision > match.timeline.newest.revision &&
    revision <= match.live.revision;
  if (!mayMatchLonger && (isFollowed || isAcknowledged(state, undefined, records))) return false;
  if (heads.length === 0) return true;
  return (await readOtherManifest(context, heads.at(-1)!.run))?.mark.clusterId === clusterId;
}

/** Returns undefined if the timeline has been removed meanwhile. */
async function listAndCompare(context: Context, id: string): Promise<Compared | undefined> {
  const timeline = await context.archive.recent(id);
  if (timeline === undefined) return undefined;
  // Read the cluster's state after the listing. No other writer of the same history can then have
  // stored a later state.
  const asked = instantOf(context.host.clock);
  const live = await liveMarkOf(context);
  return { timeline, live, asked, ...(await compareTimeline(context, timeline, live)) };
}

/**
 * Judges a timeline that cannot be decrypted by the names of its objects. It is another cluster's if it
 * begins ahead of this cluster, or began while this cluster's timeline was still being written.
 */
function isLockedByOtherCluster(locked: Timeline, own: Compared | undefined): boolean {
  if (own === undefined) return false;
  const { timeline, live } = own;
  return (
    (timeline.newest.revision <= live.revision && locked.objects[0]!.revision > live.revision) ||
    timeline.lastWrite.timeMs > timelineStartMs(locked.id)! + heartbeatMs
  );
}

const comparedTimelineOf = ({ timeline, manifest, verdict, live }: Compared): ComparedTimeline => ({
  id: timeline.id,
  is: verdict.is,
  otherClusterId:
    manifest?.mark.clusterId === live.clusterId ? undefined : manifest?.mark.clusterId,
  ends: runEndsOf(timeline.heads),
  knownCopies: knownCopiesIn(manifest, timeline),
  recordsOwners: manifest?.recordsOwners,
  startRevision: manifest?.startRevision ?? 0,
  lastRevision: timeline.newest.revision,
  restorableRevision: timeline.newestRestorable()?.revision ?? 0,
});

/**
 * Returns true if the lost predecessor was restored from this timeline. Only the predecessor is then reported,
 * because it has the later data.
 */
function isInPredecessor(
  { timeline, manifest }: Compared,
  predecessor: Stored | undefined,
  records: LossRecords,
): boolean {
  if (predecessor === undefined) return false;
  const { recordsOwners, peerUrls = [] } = predecessor.manifest ?? {};
  if (recordsOwners && peerUrls.some((url) => manifest?.peerUrls?.includes(url)))
    return isReplaced(stateOf(timeline), records);
  // A restore leaves no fact at another address, or if the writer recorded no owners.
  const { id, objects } = predecessor.timeline;
  return (
    objects[0]!.revision >= timeline.newest.revision && manifest?.beside?.includes(id) !== true
  );
}
