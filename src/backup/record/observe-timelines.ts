// Compares a starting writer's cluster with the stored timelines. It writes nothing, but it selects what
// choose-timeline.ts gets to see, so a timeline that is left out here cannot be reported as lost:
// - `mayMatter` and `findUnderOtherIds` skip those that were replaced or acknowledged, and those of
//   clusters with other addresses or member names.
// - `isNewerThanOwn` selects the possible predecessors by their timestamps, for lost-predecessor.ts.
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

export interface Compared {
  readonly timeline: Timeline;
  readonly manifest: Stored["manifest"];
  readonly verdict: Verdict;
  readonly live: Mark;
  readonly asked: Instant;
}

export const hasData = ({ objects, manifests }: Timeline): boolean =>
  objects.length > manifests.length;

/**
 * `ids` are all timelines, with the last written one first.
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
  const newest = longestMatch(comparisons) ?? comparisons.find(({ timeline }) => hasData(timeline));
  const predecessor = await predecessors.find(newest);
  const lost = predecessor?.isLost === true ? predecessor : undefined;
  // Another empty start must not end an alarm, whatever it does to the cluster ID and the address.
  const alarmed = predecessor === undefined ? [] : alarmsOf(predecessor, records);

  // Clusters in separate networks can have the same peer URLs.
  const neighbours = newest?.verdict.is === "different" ? [] : (newest?.manifest?.beside ?? []);
  const skipped = new Set([...neighbours, ...comparisons.map(({ timeline }) => timeline.id)]);
  const underOtherIds = await findUnderOtherIds(
    context,
    ids.slice(0, checkedTimelinesMax).filter((id) => !skipped.has(id)),
    {
      clusterId,
      alarmed,
      members: [...members.members, ...(lost?.manifest?.members ?? [])],
      peerUrls: [...members.peerUrls, ...(lost?.manifest?.peerUrls ?? [])],
    },
    records,
  );
  // Whoever restores a cluster under a new ID has chosen its data.
  const isRestored = newest === undefined && lost === undefined;
  const others = await compareUnderOtherIds(
    context,
    underOtherIds.filter(({ id }) => !isRestored || alarmed.includes(id)),
  );
  const all = [...comparisons, ...others].toSorted(
    (a, b) => ids.indexOf(a.timeline.id) - ids.indexOf(b.timeline.id),
  );
  const different = all.filter(({ verdict }) => verdict.is === "different");
  const givenUp: string[] = [];
  for (const { timeline } of lost === undefined ? different : [...different, lost])
    if (await isGivenUp(archive, timeline)) givenUp.push(timeline.id);
  const sharingHistory: string[] = [];
  if (newest?.verdict.is !== "same" && all.some(({ verdict }) => verdict.is === "unknown"))
    for (const { timeline, live } of different)
      if (await unlessLocked(context, timeline, sharesCompactedHistory(context, timeline, live)))
        sharingHistory.push(timeline.id);
  const seen = {
    clusterId,
    newId: newTimeline(host.clock.wallMs(), host.random),
    ids,
    compared: all.map((one) => ({
      ...summaryOf(one),
      isInPredecessor: comparisons.includes(one) && isInPredecessor(one, lost, records),
    })),
    lostPredecessor: lost && stateOf(lost.timeline),
    succeeded: isRestored ? underOtherIds : [],
    sharingHistory,
    givenUp,
    // The comparisons can take long, and a loss that was acknowledged meanwhile must not be recorded again.
    records: records.markers.length === 0 ? records : await readLossRecords(archive),
  };
  return { seen, comparisons };
}

/** The result includes unreadable timelines. Those with other cluster IDs are added to `predecessors`. */
async function compareUnderOwnId(
  context: Context,
  { ids, clusterId, records }: Pick<Observation, "ids" | "clusterId" | "records">,
  predecessors: Predecessors,
): Promise<Compared[]> {
  const comparisons: Compared[] = [];
  const refused: { timeline: Timeline; error: KeyError }[] = [];
  for (const [at, id] of ids.entries()) {
    const isMarked = records.markers.some(({ timeline }) => timeline === id);
    if (!isMarked && isSearchOver(comparisons))
      if (
        at >= checkedTimelinesMax ||
        !(await mayMatter(context, id, { clusterId, records }, longestMatch(comparisons)))
      )
        continue;
    const compared = await compareWith(context, id);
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
  for (const { timeline, error } of refused)
    if (!isOfOtherCluster(timeline, comparisons[0])) throw error;
  return comparisons;
}

async function compareUnderOtherIds(
  context: Context,
  timelines: readonly TimelineState[],
): Promise<Compared[]> {
  const comparisons: Compared[] = [];
  for (const { id } of timelines) {
    const compared = await compareWith(context, id);
    if (compared?.verdict.is !== "another cluster") continue;
    const comparison = compareAcrossIds(context, compared.verdict.stored, compared.live);
    const verdict = await unlessLocked(context, compared.timeline, comparison);
    comparisons.push({ ...compared, verdict: verdict ?? { is: "different" } });
  }
  return comparisons;
}

const longestMatch = (comparisons: readonly Compared[]): Compared | undefined =>
  comparisons
    .filter(({ verdict }) => verdict.is === "same")
    .toSorted((a, b) => b.timeline.newest.revision - a.timeline.newest.revision)[0];

const isSearchOver = (comparisons: readonly Compared[]): boolean =>
  comparisons.length >= comparedTimelinesMax ||
  comparisons.some(({ verdict }) => verdict.is === "same");

/**
 * Listing a whole timeline can take minutes. Its heads and one manifest show whether it has the cluster's
 * ID, and either may be a longer match or has been written since a writer last judged it.
 */
async function mayMatter(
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

async function compareWith(context: Context, id: string): Promise<Compared | undefined> {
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
function isOfOtherCluster(locked: Timeline, own: Compared | undefined): boolean {
  if (own === undefined) return false;
  const { timeline, live } = own;
  return (
    (timeline.newest.revision <= live.revision && locked.objects[0]!.revision > live.revision) ||
    timeline.lastWrite.timeMs > timelineStartMs(locked.id)! + heartbeatMs
  );
}

const summaryOf = ({ timeline, manifest, verdict, live }: Compared): ComparedTimeline => ({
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

function isInPredecessor(
  { timeline, manifest }: Compared,
  predecessor: Stored | undefined,
  records: LossRecords,
): boolean {
  if (predecessor === undefined) return false;
  const { recordsOwners, peerUrls = [] } = predecessor.manifest ?? {};
  if (recordsOwners && peerUrls.some((url) => manifest?.peerUrls?.includes(url)))
    return isReplaced(stateOf(timeline), records);
  // A restore leaves no fact at another address, or with a release up to 0.7.
  const { id, objects } = predecessor.timeline;
  return (
    objects[0]!.revision >= timeline.newest.revision && manifest?.beside?.includes(id) !== true
  );
}
