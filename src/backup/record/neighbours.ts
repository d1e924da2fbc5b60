// Detects other clusters that back up into the same folder. They are reported, and the backup
// continues.
import { readManifestOfRun } from "../archive/manifest.ts";
import { type Head, timelineStartMs } from "../archive/names.ts";
import type { Context } from "./context.ts";

/**
 * How many of the newest timelines are watched. So are the same number of the timelines that were
 * written most recently when the run began.
 */
const watchedTimelines = 4;
/**
 * A timeline counts as abandoned after this long without a new head. An idle writer stores a head
 * every minute, or every five minutes if the storage forbids removal.
 */
const silenceMs = 660_000;

export class Neighbours {
  readonly #context: Context;
  readonly #own: { readonly timeline: string; readonly clusterId: string };
  #earlier: readonly string[] | undefined;
  /** The names of each timeline's heads at the last check. */
  #heads = new Map<string, Set<string>>();
  /** When each timeline of another cluster was last seen to grow, on the monotonic clock. */
  readonly #grewAtMs = new Map<string, number>();

  constructor(context: Context, own: { timeline: string; clusterId: string }) {
    this.#context = context;
    this.#own = own;
  }

  /**
   * The timelines that other clusters are writing. They are found by comparing two listings, so the
   * result does not depend on another machine's clock.
   */
  get activeTimelines(): string[] {
    return [...this.#grewAtMs.keys()];
  }

  async refresh(): Promise<void> {
    const { archive, host, status } = this.#context;
    const others = (ids: string[]): string[] =>
      ids.filter((id) => id !== this.#own.timeline && timelineStartMs(id) !== undefined);
    const newest = others(await archive.store.call("folders")).toSorted();
    this.#earlier ??= others(await archive.store.call("listTimelines")).slice(0, watchedTimelines);
    const looked = new Map<string, Set<string>>();
    for (const id of new Set([...this.#earlier, ...newest.slice(-watchedTimelines)])) {
      const listed = await archive.store.call("listStored", `${id}/.head-`, {});
      const [heads, before] = [listed.filter(({ kind }) => kind === "head"), this.#heads.get(id)];
      looked.set(id, new Set(heads.map(({ name }) => name)));
      const fresh = heads.find(({ name }) => before?.has(name) === false);
      if (fresh !== undefined) await this.#noteGrowth(fresh);
    }
    this.#heads = looked;
    for (const [id, atMs] of this.#grewAtMs)
      if (host.clock.nowMs() - atMs > silenceMs) this.#grewAtMs.delete(id);
    status.otherClusters = this.#grewAtMs.size;
  }

  async #noteGrowth({ run }: Pick<Head, "run">): Promise<void> {
    const { archive, host, log } = this.#context;
    if (!this.#grewAtMs.has(run.timeline)) {
      const manifest = await readManifestOfRun(archive, run);
      // A former leader, or `backup save`, may write another timeline of this cluster.
      if (manifest?.mark.clusterId === this.#own.clusterId) return;
      log.warn("another cluster backs up into the same folder", {
        location: archive.location,
        timeline: run.timeline,
        "cluster-id": manifest?.mark.clusterId ?? "unknown",
        "peer-urls": manifest?.peerUrls ?? [],
        advice:
          "give each cluster its own backup folder; a restore from this folder needs --timeline",
      });
    }
    this.#grewAtMs.set(run.timeline, host.clock.nowMs());
  }
}
