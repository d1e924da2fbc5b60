/** `adaptive` treats a sync of at most this many milliseconds as fast. */
const quickMs = 0.25;
/** Consecutive fast syncs needed before syncing on the calling thread. */
const quickStreak = 64;
/** Penalty for a sync that is neither fast nor slow. One among many fast ones changes nothing. */
const mediumPenalty = 8;
/** A sync longer than this would noticeably delay a turn. */
const slowMs = 4;
/** After a slow answer the streak begins this far below zero for each millisecond it took. */
const penaltyEachMs = 32;
const penaltyMax = 4096;

/**
 * Decides whether the next sync may block the calling thread. A round trip to the thread pool costs 17
 * to 20 µs, and a fast sync takes 55 µs (bench/parts/wal.ts). But a disk that was slow once may be slow
 * again, and a member must keep sending heartbeats.
 */
export class SyncPolicy {
  readonly #mode: "background" | "inline" | "adaptive";
  #streak = 0;

  constructor(mode: "background" | "inline" | "adaptive") {
    this.#mode = mode;
  }

  get inline(): boolean {
    return this.#mode === "inline" || (this.#mode === "adaptive" && this.#streak >= quickStreak);
  }

  /** Whether answers must wait until the call that caused them has returned. */
  get deferred(): boolean {
    return this.#mode !== "inline";
  }

  took(ms: number): void {
    if (ms <= quickMs) this.#streak = Math.min(this.#streak + 1, 2 * quickStreak);
    else if (ms > slowMs) this.#streak = -Math.min(ms * penaltyEachMs, penaltyMax);
    else if (this.#streak > 0) this.#streak = Math.max(0, this.#streak - mediumPenalty);
  }
}
