// Removes expired backups. Pruning runs concurrently with the writer, because it can take hours in
// a large archive.
import { abortable } from "../../client/wire/index.ts";
import type { Archive } from "../archive/archive.ts";
import { forgetTimelines } from "../archive/data-loss.ts";
import { byPoint, onDemand, type Snapshot } from "../archive/names.ts";
import {
  activeMs,
  basesInUse,
  expiredOnDemand,
  impliesOtherObjects,
  keepsAll,
  type Pruned,
  type Rules,
  trustedNowMs,
} from "../archive/retention.ts";
import type { Timeline } from "../archive/timeline.ts";
import { irreplaceable } from "../candidates.ts";
import { follows, inspectTimelines } from "../inspect.ts";
import { forEachConcurrently, parallelRequests } from "../waiting.ts";
import type { Context } from "./context.ts";
import { firstIntact } from "./read-back.ts";
import type { SharedRetention } from "./shared-retention.ts";

/**
 * A task pauses this long for each object that it has listed. However large the archive is, the
 * task then lists 10,000 objects a minute on average, which is ten requests to S3.
 */
export const pauseMsPerObject = 6;

/** How many of the newest snapshots are passed to `trustedNowMs`, from which ages are measured. */
const newestSnapshotsMax = 100;

export class Pruner {
  readonly #context: Context;
  readonly #retention: SharedRetention;
  #hasStarted = false;
  #pausedUntilMs = 0;
  #last: { newest: Snapshot | undefined; atMs: number } | undefined;

  constructor(context: Context, retention: SharedRetention) {
    this.#context = context;
    this.#retention = retention;
  }

  /**
   * Prunes if anything can have expired. That happens when a snapshot is added, or when an upload
   * or a run has been idle for `activeMs`.
   */
  async pruneIfDue(timeline: Timeline | undefined): Promise<void> {
    const { archive, host, log, signal } = this.#context;
    if (!this.#hasStarted) await this.#start();
    const [atMs, newest] = [host.clock.nowMs(), timeline?.snapshots.at(-1)];
    if (timeline === undefined || atMs < this.#pausedUntilMs) return;
    if (this.#last?.newest?.timeMs === newest?.timeMs && atMs < (this.#last?.atMs ?? 0) + activeMs)
      return;
    // Set the pause first, so that storage that refuses removals is not listed again immediately.
    this.#pausedUntilMs = atMs + activeMs;
    // Another writer may have changed the retention.
    const rules = { ...(await this.#retention.record(archive)), nowMs: host.clock.wallMs() };
    const { listed, removed } = keepsAll(rules)
      ? { listed: 0, removed: 0 }
      : await abortable(pruneScheduled(this.#context, timeline, rules), signal!);
    if (removed > 0) log.info("backup removed expired objects", { count: removed });
    const listedBefore = archive.listed;
    const hasIntact = async (): Promise<boolean> =>
      (await firstIntact(this.#context, timeline.snapshots.toReversed())) !== undefined;
    const removal = pruneTimelines(archive, timeline.id, rules, hasIntact);
    for (const id of await abortable(removal, signal!))
      log.info("backup removed an expired timeline", { timeline: id });
    this.#last = { newest, atMs };
    this.#pausedUntilMs =
      host.clock.nowMs() + (listed + archive.listed - listedBefore) * pauseMsPerObject;
  }

  /** Records the retention without waiting for a snapshot, so that other writers learn of it early. */
  async #start(): Promise<void> {
    const { archive, log } = this.#context;
    await this.#retention.record(archive);
    this.#hasStarted = true;
    if (!this.#retention.isChosen)
      log.info("backup keeps all snapshots, because its storage records no retention for them", {
        advice: "to remove older ones, set --snapshot-retention",
      });
  }
}

/** Applies the retention to one timeline. It reads a snapshot back only if another one has expired. */
export async function pruneScheduled(
  context: Context,
  timeline: Timeline,
  rules: Rules,
): Promise<Pruned> {
  const { archive, checks } = context;
  const farthestFirst = timeline
    .longestSpans()
    .filter(({ snapshot }) => snapshot.period !== onDemand && !checks.isDamaged(snapshot))
    .toReversed()
    .toSorted((a, b) => byPoint(b.end, a.end))
    .map(({ snapshot }) => snapshot);
  const bases = basesInUse(timeline, rules.nowMs);
  const pruneKeeping = (intact: Snapshot | undefined): Promise<Pruned> =>
    archive.store.call("prune", { timeline: timeline.id, rules, bases, intact });
  const [farthest] = farthestFirst;
  if (farthest !== undefined && checks.isIntact(farthest)) return await pruneKeeping(farthest);
  const pruned = await pruneKeeping(undefined);
  if (pruned.needsIntact !== true) return pruned;
  const intact = await firstIntact(context, farthestFirst);
  return intact === undefined ? pruned : await pruneKeeping(intact);
}

/**
 * Removes the other timelines that nobody has written for `timelineAgeMs`, unless they may hold the only copy
 * of a history. Returns their ids. A caller that has not just stored or read a snapshot of `current` passes
 * `hasIntact`, which is called only if a timeline has expired.
 */
export async function pruneTimelines(
  archive: Archive,
  current: string,
  rules: Rules,
  hasIntact?: () => Promise<boolean>,
): Promise<string[]> {
  if (rules.timelineAgeMs === undefined) return [];
  const lastWrittenMs = new Map<string, number>();
  const snapshots: Snapshot[] = [];
  async function* readTimelines(): AsyncGenerator<Timeline, void> {
    for (const id of (await archive.store.call("listTimelines")).toReversed()) {
      const timeline = await archive.recent(id);
      if (timeline === undefined) continue;
      lastWrittenMs.set(id, Math.max(...timeline.objects.map(({ timeMs }) => timeMs)));
      snapshots.push(...timeline.snapshots);
      snapshots
        .sort((a, b) => a.timeMs - b.timeMs)
        .splice(0, snapshots.length - newestSnapshotsMax);
      yield timeline;
    }
  }
  const spared = irreplaceable(await inspectTimelines(archive, readTimelines()));
  const limitMs = trustedNowMs(snapshots, rules.nowMs) - Math.max(rules.timelineAgeMs, activeMs);
  const expired = [...lastWrittenMs.keys()].filter(
    (id) => id !== current && !spared.has(id) && lastWrittenMs.get(id)! < limitMs,
  );
  if (expired.length > 0 && (await hasIntact?.()) === false) return [];
  for (const id of expired) await archive.store.call("removeTimeline", id);
  await forgetTimelines(archive, expired);
  return expired;
}

/**
 * Removes expired on-demand snapshots. If the cluster compacts between two saves, each save begins
 * a new timeline. The snapshots are therefore counted across the cluster's earlier timelines, as
 * long as each timeline follows the one before it. `kept` stays regardless of the rules. Returns the
 * number of objects that were removed.
 */
export async function pruneSaved(
  archive: Archive,
  current: string,
  rules: Rules,
  kept?: Snapshot,
): Promise<number> {
  const timelines = await archive.timelines({ withoutChanges: true });
  const reports = await inspectTimelines(archive, timelines);
  let oldest = reports.find(({ id }) => id === current);
  if (oldest === undefined) throw new Error(`the snapshot no longer exists in ${archive.location}`);
  const spared = irreplaceable(reports);
  const history = new Set([current]);
  for (const report of reports.toReversed()) {
    if (report.id === current || report.clusterId !== oldest.clusterId) continue;
    if (report.newestRestorable === undefined) {
      // An interrupted upload or removal has left parts, which nothing else would remove.
      if (follows(oldest, report)) history.add(report.id);
      continue;
    }
    if (!follows(oldest, report)) break;
    oldest = report;
    if (!spared.has(report.id)) history.add(report.id);
  }
  const expired = expiredOnDemand(
    timelines.filter(({ id }) => history.has(id)),
    rules,
  ).filter(({ run }) => run.id !== kept?.run.id);
  // The manifests go last, because they tell the next attempt which cluster the remaining parts belong to.
  const others = expired.filter((object) => !impliesOtherObjects(object));
  for (const group of [
    expired.filter(impliesOtherObjects),
    others.filter(({ kind }) => kind !== "manifest"),
    others.filter(({ kind }) => kind === "manifest"),
  ])
    await forEachConcurrently(group, parallelRequests, ({ name }) => archive.remove(name));
  const left = new Set(await archive.store.call("folders"));
  await forgetTimelines(
    archive,
    [...history].filter((id) => !left.has(id)),
  );
  return expired.length;
}
