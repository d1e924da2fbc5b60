// Applies the retention when the backup storage is full, or refuses an upload as some do when they are. The
// ordinary pruning waits for a successful upload, so it would never free the space that this upload needs.
//
// Nothing here writes to the storage, and every step only removes what the retention no longer keeps,
// or an abandoned upload.
// An interruption therefore leaves more restore points than intended, never fewer.
import { KeyError } from "../archive/envelope.ts";
import { findFork } from "../archive/forks.ts";
import { byPoint, onDemand, type Snapshot, snapshotName } from "../archive/names.ts";
import { activeMs, type Rules } from "../archive/retention.ts";
import type { SnapshotKind } from "../archive/retention-record.ts";
import type { Timeline } from "../archive/timeline.ts";
import { currentFacts } from "../loss-rules.ts";
import { StorageFullError } from "../store/object-store.ts";
import { hasUnmarkedLoss } from "./beginning.ts";
import { type Choice, chooseTimeline, type Observation } from "./choose-timeline.ts";
import type { Context } from "./context.ts";
import { stateOf } from "./lost-predecessor.ts";
import { observeTimelines } from "./observe-timelines.ts";
import { readOtherManifest } from "./other-manifest.ts";
import { pruneSaved, pruneScheduled, pruneTimelines } from "./pruner.ts";
import { firstIntact } from "./read-back.ts";
import type { SharedRetention } from "./shared-retention.ts";
import { readUploadRecord } from "./snapshots.ts";

const failedPauseMs = 60_000;
/** How many timelines, and how many uploads, are named in the log. */
const namedMax = 5;
const manual = 'see "Full backup storage" in docs/backup.md';

export class FullStorage {
  readonly #context: Context;
  readonly #retention: SharedRetention;
  #freeing: Promise<void> | undefined;
  #pausedUntilMs = -Infinity;

  constructor(context: Context, retention: SharedRetention) {
    this.#context = context;
    this.#retention = retention;
  }

  /** Resolves when an upload is worth repeating. Concurrent calls share one attempt, and none rejects. */
  readonly freeSpace = async (refusal: unknown): Promise<void> => {
    const state =
      refusal instanceof StorageFullError ? "is full" : "refuses uploads and may be full";
    if (this.#context.host.clock.nowMs() < this.#pausedUntilMs) return;
    this.#freeing ??= this.#attempt(state).finally(() => (this.#freeing = undefined));
    await this.#freeing;
  };

  /** `state` describes the storage in the log. */
  async #attempt(state: string): Promise<void> {
    const { archive, host, log, signal, source, status } = this.#context;
    const { kind } = this.#retention;
    try {
      // A new comparison is not enough, because after a compaction it takes the loss for a gap.
      if (status.hasUnrecordedLoss) return this.#warnOfLoss(state);
      const rules = { ...(await this.#retention.read(archive)), nowMs: host.clock.wallMs() };
      const ids = await archive.store.call("listTimelines");
      const { seen } = await observeTimelines(this.#context, ids, await source.members());
      const choice = chooseTimeline(seen);
      if (hasUnmarkedLoss(choice, seen.records)) return this.#warnOfLoss(state);
      const uploads = await removeAbandonedUploads(this.#context, seen, rules.nowMs);
      const history = ownHistory(this.#context, seen, choice);
      const { removed, earlier } = await applyRetention(this.#context, history, rules, kind);
      if (removed + uploads.removed > 0)
        log.info(`backup storage ${state}, so expired backups were removed first`);
      else this.#warnOfNoSpace(state, earlier, uploads.recent);
    } catch (error) {
      this.#pausedUntilMs = host.clock.nowMs() + failedPauseMs;
      if (signal?.aborted !== true) log.warn("backup cannot free space in its storage", { error });
    }
  }

  #warnOfNoSpace(
    state: string,
    earlierTimelines: readonly string[],
    recentUploads: readonly string[],
  ): void {
    const { host, log } = this.#context;
    this.#pausedUntilMs = host.clock.nowMs() + activeMs;
    log.warn(
      `backup storage ${state}, and the retention removes no ${this.#retention.kind} snapshot`,
      {
        advice:
          "if backups were just removed, wait, because a bucket can take minutes to notice, and one with versioning " +
          `frees nothing until the old versions expire. Otherwise lower the retention, or add space: ${manual}`,
      },
    );
    for (const id of earlierTimelines.slice(0, namedMax))
      log.warn("backup keeps the snapshots from before a gap in addition to its retention", {
        advice: `if the cluster has lost no data in the gap and backup verify passes, run: quorate backup delete ${id}`,
      });
    for (const upload of recentUploads.slice(0, namedMax))
      log.warn("backup keeps the parts of an incomplete upload until it is an hour old", {
        upload,
      });
  }

  /** Only its marker protects a lost timeline from the retention, so nothing is removed until that is stored. */
  #warnOfLoss(state: string): void {
    const { host, log } = this.#context;
    this.#pausedUntilMs = host.clock.nowMs() + failedPauseMs;
    log.warn(`backup storage ${state}, so the cluster's loss of data cannot be recorded`, {
      advice: `add space without restarting a member, or the loss may be forgotten: ${manual}`,
    });
  }
}

/**
 * Removes this cluster's old incomplete uploads. Returns the number of objects that were removed, and the
 * names of the uploads that may still have a writer.
 */
async function removeAbandonedUploads(
  context: Context,
  { ids, clusterId }: Observation,
  nowMs: number,
): Promise<{ removed: number; recent: string[] }> {
  const { archive } = context;
  const own = readUploadRecord(context)?.snapshot;
  const recent: string[] = [];
  let removed = 0;
  for (const id of ids)
    for (const snapshot of await archive.store.call("listIncomplete", id)) {
      if (snapshot.run.id === own?.run.id && snapshot.timeMs === own.timeMs) continue;
      const manifest = await readOtherManifest(context, snapshot.run);
      if (manifest?.mark.clusterId !== clusterId) continue;
      if (snapshot.timeMs >= nowMs - activeMs) recent.push(snapshotName(snapshot));
      else removed += await archive.store.call("removeIncomplete", snapshot);
    }
  return { removed, recent };
}

/**
 * Returns the number of removals, and the timelines before a gap that still hold scheduled snapshots. Those
 * are counted for each timeline separately, because a gap can hide a loss, and the timeline before it then
 * has the only copy of the lost writes.
 */
async function applyRetention(
  context: Context,
  history: AsyncIterable<Timeline>,
  rules: Rules,
  kind: SnapshotKind,
): Promise<{ removed: number; earlier: string[] }> {
  const { archive } = context;
  const snapshots: Snapshot[] = [];
  let removed = 0;
  for await (const timeline of history) {
    snapshots.push(...timeline.snapshots);
    if (kind === "scheduled") removed += (await pruneScheduled(context, timeline, rules)).removed;
  }
  snapshots.sort((a, b) => byPoint(b, a));
  const saved = snapshots.filter(({ period }) => period === onDemand);
  if (kind === "saved") {
    const intact = await firstIntact(context, saved);
    if (intact !== undefined)
      removed += await pruneSaved(archive, saved[0]!.run.timeline, rules, intact);
  }
  if (rules.timelineAgeMs !== undefined) {
    const intact = await firstIntact(context, snapshots);
    if (intact !== undefined)
      removed += (await pruneTimelines(archive, intact.run.timeline, rules)).length;
  }
  const scheduled = snapshots.filter(({ period }) => period !== onDemand);
  const newestFirst = [...new Set(scheduled.map(({ run }) => run.timeline))];
  return { removed, earlier: newestFirst.slice(1).toReversed() };
}

/**
 * Yields the timelines that match the cluster, and those that they follow after a gap. The latter matter
 * because a cluster usually compacts while its backup is stuck, and the new timeline has nothing to remove.
 * A timeline is left out if the cluster has lost its writes, or if another cluster may be writing it.
 */
async function* ownHistory(
  context: Context,
  seen: Observation,
  choice: Choice,
): AsyncGenerator<Timeline, void> {
  const { archive } = context;
  const marked = seen.records.markers.map(({ timeline }) => timeline);
  const allFacts = [...seen.records.facts, ...choice.added.facts];
  const gaps = allFacts.filter(({ kind }) => kind === "follows");
  const matching = [
    choice.id,
    ...seen.compared.filter(({ is }) => is === "same").map(({ id }) => id),
  ];
  const queue = new Set(matching);
  const queueFollowedBy = (id: string): void => {
    for (const { owner, timeline } of gaps) if (owner === id) queue.add(timeline);
  };
  queueFollowedBy(choice.id);
  for (const id of queue) {
    if (id !== choice.id && marked.includes(id)) continue;
    const timeline = await archive.recent(id);
    if (timeline === undefined) continue;
    const hasEnded = currentFacts(stateOf(timeline), { ...seen.records, facts: gaps }).length > 0;
    if (!matching.includes(id) && !hasEnded) continue;
    queueFollowedBy(id);
    if (!(await mayHaveForked(context, timeline))) yield timeline;
  }
}

const mayHaveForked = ({ archive }: Context, timeline: Timeline): Promise<boolean> =>
  findFork(archive, timeline).then(
    (fork) => fork !== undefined,
    (error: unknown) => {
      if (error instanceof KeyError) return true;
      throw error;
    },
  );
