// Compares a starting writer's cluster with the stored timelines. It writes nothing, but it selects what
// choose-timeline.ts gets to see, so a timeline that is left out here cannot be reported as lost:
// - `mayMatter` skips those that have another cluster ID, or were continued or acknowledged.
// - `isNewerThanOwn` selects the possible predecessors by their timestamps.
// Timelines with another cluster ID are judged in lost-predecessor.ts and lost-successors.ts.
import { heartbeatMs, type Mark } from "../archive/batch.ts";
import { type LossRecords, readLossRecords } from "../archive/data-loss.ts";
import type { KeyError } from "../archive/envelope.ts";
import { knownCopiesIn, readManifestOfRun } from "../archive/manifest.ts";
import { newTimeline, timelineStartMs } from "../archive/names.ts";
import { isGivenUp } from "../archive/predecessor.ts";
import { listHeads, runEndsOf } from "../archive/run-ends.ts";
import type { Timeline } from "../archive/timeline.ts";
import { currentFacts, isAcknowledged } from "../loss-rules.ts";
import type { ComparedTimeline, Observation } from "./choose-timeline.ts";
import { compareTimeline } from "./compare-timeline.ts";
import { comparedTimelinesMax, liveMarkOf, type Stored, type Verdict } from "./comparison.ts";
import type { Context } from "./context.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";
import { Predecessors, stateOf } from "./lost-predecessor.ts";
import { findLostSuccessors } from "./lost-successors.ts";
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
  const predecessors = new Predecessors(context, members, records);
  const comparisons: Compared[] = [];
  const refused: { timeline: Timeline; error: KeyError }[] = [];
  for (const [at, id] of ids.entries()) {
    const isMarked = records.markers.some(({ timeline }) => timeline === id);
    if (!isMarked && isSearchOver(comparisons))
      if (at >= checkedTimelinesMax || !(await mayMatter(context, id, clusterId, records)))
        continue;
    const compared = await compareWith(context, id);
    if (compared === undefined) continue;
    const { timeline, verdict, live } = compared;
    const isNewerThanOwn = !comparisons.some((one) => hasData(one.timeline));
    if (verdict.is === "another cluster") {
      if (isNewerThanOwn) predecessors.add(verdict.stored, live);
    } else if (verdict.is === "refused") {
      if (isNewerThanOwn) refused.push({ timeline, error: verdict.error });
    } else if (verdict.is !== "damaged" || predecessors.isEmpty) {
      // An unreadable timeline, such as an archived one, is not a gap if a later timeline exists.
      comparisons.push(compared);
    }
  }
  for (const { timeline, error } of refused)
    if (!isOfOtherCluster(timeline, comparisons[0])) throw error;

  const newest =
    comparisons.find(({ verdict }) => verdict.is === "same") ??
    comparisons.find(({ timeline }) => hasData(timeline));
  const predecessor = await predecessors.findLost(newest);
  const lost = predecessor === undefined ? [] : [predecessor];
  if (predecessor !== undefined && newest === undefined) lost.push(...predecessors.rivals);
  const lostUnderOtherIds = lost.map(stateOf);
  if (newest?.verdict.is === "same" || newest?.verdict.is === "unknown") {
    const own = summaryOf(newest, undefined);
    const cluster = { ...members, clusterId };
    lostUnderOtherIds.push(...(await findLostSuccessors(archive, own, cluster, records)));
  }
  const different = comparisons.filter(({ verdict }) => verdict.is === "different");
  const givenUp: string[] = [];
  for (const timeline of [...different.map((one) => one.timeline), ...lost])
    if (await isGivenUp(archive, timeline)) givenUp.push(timeline.id);
  const seen = {
    clusterId,
    newId: newTimeline(host.clock.wallMs(), host.random),
    ids,
    compared: comparisons.map((one) => summaryOf(one, predecessor)),
    lostUnderOtherIds,
    succeeded: newest === undefined ? predecessors.atOwnAddress : [],
    givenUp,
    // The comparisons can take long, and a loss that was acknowledged meanwhile must not be recorded again.
    records: records.markers.length === 0 ? records : await readLossRecords(archive),
  };
  return { seen, comparisons };
}

const isSearchOver = (comparisons: readonly Compared[]): boolean =>
  comparisons.length >= comparedTimelinesMax ||
  comparisons.some(({ verdict }) => verdict.is === "same");

/**
 * Listing a whole timeline can take minutes. Its heads and one manifest show whether it has the cluster's
 * ID, and has been written since a writer last judged it.
 */
async function mayMatter(
  { archive }: Context,
  id: string,
  clusterId: string,
  records: LossRecords,
): Promise<boolean> {
  const heads = await listHeads(archive, id);
  const state = { id, ends: runEndsOf(heads) };
  const isFollowed = currentFacts(state, records).some(({ kind }) => kind === "follows");
  if (isFollowed || isAcknowledged(state, undefined, records)) return false;
  if (heads.length === 0) return true;
  return (await readManifestOfRun(archive, heads.at(-1)!.run))?.mark.clusterId === clusterId;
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

const summaryOf = (
  { timeline, manifest, verdict }: Compared,
  predecessor: Timeline | undefined,
): ComparedTimeline => ({
  id: timeline.id,
  is: verdict.is,
  ends: runEndsOf(timeline.heads),
  knownCopies: knownCopiesIn(manifest, timeline),
  recordsOwners: manifest?.recordsOwners,
  startRevision: manifest?.startRevision ?? 0,
  lastRevision: timeline.newest.revision,
  restorableRevision: timeline.newestRestorable()?.revision ?? 0,
  isInPredecessor:
    predecessor !== undefined &&
    predecessor.objects[0]!.revision >= timeline.newest.revision &&
    manifest?.beside?.includes(predecessor.id) !== true,
});
