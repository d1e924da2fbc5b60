// Replaces the small objects of a run with larger ones, which keeps listings and restores short.
import { type Changes, changesName } from "../archive/names.ts";
import type { Context } from "./context.ts";

interface Uploaded {
  readonly changes: Changes;
  readonly pieces: readonly Uint8Array[];
  readonly bytes: number;
}

/** Merging is only an optimization. A merge is skipped if it fails, or if another is in progress. */
export class Merger {
  readonly #context: Context;
  readonly #small: Uploaded[] = [];
  /**
   * The objects that have been merged. They are not removed until a later merge, because a listing
   * in progress could otherwise miss both them and their replacement.
   */
  readonly #replaced: { names: string[]; atMs: number }[] = [];
  #isMerging = false;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Must be called for every batch of the run, in order, after its upload. */
  add(batch: Uploaded): void {
    const { batchBytesMax, mergedBatchesMax } = this.#context.sizes;
    const isSmall = batch.bytes <= batchBytesMax / 2;
    if (isSmall) this.#small.push(batch);
    const bytes = this.#small.reduce((sum, each) => sum + each.bytes, 0);
    if (isSmall && bytes < batchBytesMax && this.#small.length < mergedBatchesMax) return;
    const batches = this.#small.splice(0);
    if (batches.length > 1 && !this.#isMerging) void this.#merge(batches);
  }

  async #merge(batches: readonly Uploaded[]): Promise<void> {
    const { archive, status, log, host, sizes } = this.#context;
    const merged = { ...batches.at(-1)!.changes, first: batches[0]!.changes.first };
    const content = batches.flatMap(({ pieces }) => pieces);
    this.#isMerging = true;
    try {
      const limitMs = host.clock.nowMs() - sizes.replacedMs;
      while ((this.#replaced[0]?.atMs ?? Infinity) <= limitMs) {
        for (const name of this.#replaced[0]!.names) await archive.remove(name);
        this.#replaced.shift();
      }
      const { storedBytes } = await archive.write(changesName(merged), content);
      status.uploadedBytes += storedBytes;
      const names = batches.map(({ changes }) => changesName(changes));
      this.#replaced.push({ names, atMs: host.clock.nowMs() });
    } catch (error) {
      log.debug("backup skipped merging its change objects", { error });
    } finally {
      this.#isMerging = false;
    }
  }
}
