// Removes expired backups. Pruning runs concurrently with the writer, because it can take hours in
// a large archive.
import { abortable } from "../../client/wire/index.ts";
import type { Archive } from "../archive/archive.ts";
import { forgetTimelines } from "../archive/data-loss.ts";
import type { Snapshot } from "../archive/names.ts";
import {
  activeMs,
  basesInUse,
  keepsAll,
  type Retention,
  type Rules,
  trustedNowMs,
} from "../archive/retention.ts";
import type { Timeline } from "../archive/timeline.ts";
import { irreplaceable } from "../candidates.ts";
import { inspectTimelines } from "../inspect.ts";
import type { Context } from "./context.ts";

/**
 * A task pauses this long for each object that it has listed. However large the archive is, the
 * task then lists 10,000 objects a minute on average, which is ten requests to S3.
 */
export const pauseMsPerObject = 6;

/** How many of the newest snapshots are passed to `trustedNowMs`, from which ages are measured. */
const newestSnapshotsMax = 100;

export class Pruner {
  readonly #context: Context;
  readonly #retention: Retention;
  #pausedUntilMs = 0;
  #last: { newest: Snapshot | undefined; atMs: number } | undefined;

  constructor(context: Context, retention: Retention) {
    this.#context = context;
    this.#retention = retention;
  }

  /**
   * Prunes if anything can have expired. That happens when a snapshot is added, or when an upload
   * or a run has been idle for `activeMs`.
   */
  async pruneIfDue(timeline: Timeline | undefined): Promise<void> {
    const { archive, host, log, signal } = this.#context;
    const [atMs, newest] = [host.clock.nowMs(), timeline?.snapshots.at(-1)];
    if (timeline === undefined || atMs < this.#pausedUntilMs) return;
    if (this.#last?.newest?.timeMs === newest?.timeMs && atMs < (this.#last?.atMs ?? 0) + activeMs)
      return;
    // Set the pause first, so that storage that refuses removals is not listed again immediately.
    this.#pausedUntilMs = atMs + activeMs;
    const rules = { ...this.#retention, nowMs: host.clock.wallMs() };
    const pruning = { timeline: timeline.id, rules, bases: basesInUse(timeline, rules.nowMs) };
    const { listed, removed } = keepsAll(rules)
      ? { listed: 0, removed: 0 }
      : await abortable(archive.store.call("prune", pruning), signal!);
    if (removed > 0) log.info("backup removed expired objects", { count: removed });
    const listedBefore = archive.listed;
    for (const id of await abortable(pruneTimelines(archive, timeline.id, rules), signal!))
      log.info("backup removed an expired timeline", { timeline: id });
    this.#last = { newest, atMs };
    this.#pausedUntilMs =
      host.clock.nowMs() + (listed + archive.listed - listedBefore) * pauseMsPerObject;
  }
}

/**
 * Removes the other timelines that nobody has written for `timelineAgeMs`, unless they may hold the only copy
 * of a history. Returns their ids.
 */
export async function pruneTimelines(
  archive: Archive,
  current: string,
  rules: Rules,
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
  for (const id of expired) await archive.store.call("removeTimeline", id);
  await forgetTimelines(archive, expired);
  return expired;
}
