// Batches writes on a slow disk. The clients that a sync acknowledges write again almost
// immediately. If the next sync began without them, each would have to wait for that sync and then
// for its own.
import type { Cancel, Clock } from "../host/index.ts";

/** After a sync faster than this, the next one is not delayed. */
const slowSyncMsMin = 16;
/** The next sync waits for at most this share of the last one's time. */
const delayShare = 1 / 16;
const delayMsMax = 10;

/**
 * Delays the sync after a slow one, until as many entries have arrived as the slow one
 * acknowledged.
 */
export class GroupCommit {
  readonly #clock: Pick<Clock, "after">;
  readonly #onDue: () => void;
  /** Entries that are not in a sync yet, and those in the running one. */
  #waiting = 0;
  #syncing = 0;
  #expected = 0;
  #cancel: Cancel | undefined;

  /** `onDue` is called when a delay runs out. */
  constructor(clock: Pick<Clock, "after">, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  get isDelaying(): boolean {
    return this.#cancel !== undefined;
  }

  /** Notes a save that needs a sync. One without entries, such as a vote, never waits. */
  add(entries: number): void {
    this.#waiting += entries;
    if (entries === 0 || this.#waiting >= this.#expected) this.endDelay();
  }

  syncStarted(): void {
    this.#syncing = this.#waiting;
    this.#waiting = 0;
  }

  syncEnded(tookMs: number): void {
    if (tookMs < slowSyncMsMin || this.#syncing === 0) return;
    this.#expected = this.#waiting + this.#syncing;
    this.endDelay();
    this.#cancel = this.#clock.after(Math.min(tookMs * delayShare, delayMsMax), () => {
      this.#cancel = undefined;
      this.#onDue();
    });
  }

  endDelay(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
