// Looks for a loss while a writer waits for space. A writer compares its cluster with the storage when it
// begins a run, and it cannot begin the next one before its manifest or its last changes are stored. Those
// changes must not be dropped, because after a loss they are the only copy.
import { hasUnmarkedLoss, reportLosses } from "./beginning.ts";
import { chooseTimeline } from "./choose-timeline.ts";
import type { Context } from "./context.ts";
import { observeTimelines } from "./observe-timelines.ts";
import { pauseMsPerObject } from "./pruner.ts";
import { Source } from "./source.ts";

const pauseMsMin = 60_000;

export class LossLookout {
  readonly #context: Context;
  readonly #signal: AbortSignal;
  #looking: Promise<void> | undefined;
  #dueMs = -Infinity;

  constructor(context: Context, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
  }

  /** Concurrent calls share one comparison, and none rejects. */
  async lookIfDue(): Promise<void> {
    const { host, log, status } = this.#context;
    if (status.hasUnrecordedLoss || this.#signal.aborted) return;
    if (host.clock.nowMs() >= this.#dueMs)
      this.#looking ??= this.#look()
        .catch((error: unknown) => {
          if (!this.#signal.aborted) log.warn("backup cannot check for lost data", { error });
        })
        .finally(() => (this.#looking = undefined));
    await this.#looking;
  }

  async #look(): Promise<void> {
    const { host, status, timeoutMs } = this.#context;
    const signal = this.#signal;
    // The session's own connection may be closed.
    const wire = this.#context.connect();
    const close = (): void => wire.close();
    signal.addEventListener("abort", close);
    try {
      const source = await Source.open(wire, timeoutMs);
      this.#dueMs = host.clock.nowMs() + pauseMsMin;
      const archive = this.#context.archive.retryingBriefly(signal);
      const context = { ...this.#context, archive, signal, source };
      const ids = await archive.store.call("listTimelines");
      const { seen, comparisons } = await observeTimelines(context, ids, await source.members());
      this.#dueMs += archive.listed * pauseMsPerObject;
      const choice = chooseTimeline(seen);
      if (!hasUnmarkedLoss(choice, seen.records)) return;
      status.hasUnrecordedLoss = true;
      status.pendingMarkers = choice.added.markers;
      await reportLosses(context, choice, comparisons);
    } finally {
      signal.removeEventListener("abort", close);
      close();
    }
  }
}
