import type { TimeSlices } from "./time-slices.ts";

/** Heavy watchers get about this much in one slice. Among equals, only raft's heartbeats must not wait. */
const sliceBytesMax = 32 * 1024 * 1024;
/**
 * Catching up costs more than a delivery. So a slice holds what heavy writers may have under way, with
 * previous values, for a few API servers.
 */
const contendedBytesMax = 16 * 1024 * 1024;
/** Making and writing a response takes as long as sending this much. */
const responseBytes = 4096;

/**
 * Limits the watch events of one round. A stream that gets none now catches up
 * from history at its turn, several events to a response.
 */
export class EventPace {
  readonly #slices: TimeSlices;
  #bytes = 0;
  #isDue = false;
  /** Each stream waits once. */
  readonly #waiting = new Set<() => void>();
  /** Doubles while the resumed streams do not fill a slice. */
  #resumedPerSlice = 1;

  constructor(slices: TimeSlices) {
    this.#slices = slices;
  }

  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax;
  }

  get #bytesMax(): number {
    return this.#slices.isContended ? contendedBytesMax : sliceBytesMax;
  }

  spend(bytes: number): void {
    this.#bytes += responseBytes + bytes;
    // The sum spans rounds, because a few events do not justify a callback at each round's end.
    if (4 * this.#bytes >= this.#bytesMax) this.#askForSlice();
  }

  wait(resume: () => void): void {
    this.#waiting.add(resume);
    this.#askForSlice();
  }

  cancel(resume: () => void): void {
    this.#waiting.delete(resume);
  }

  #askForSlice(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#slices.later(() => this.#beginSlice());
  }

  #beginSlice(): void {
    const wanted = this.isFull ? this.#resumedPerSlice >> 1 : 2 * this.#resumedPerSlice;
    this.#resumedPerSlice = Math.max(1, Math.min(wanted, this.#waiting.size));
    this.#isDue = false;
    this.#bytes = 0;
    let left = this.#resumedPerSlice;
    for (const resume of this.#waiting) {
      if (left-- === 0) return this.#askForSlice();
      this.#waiting.delete(resume);
      resume();
    }
  }
}
