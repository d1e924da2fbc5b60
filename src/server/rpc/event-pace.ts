import type { TimeSlices } from "./time-slices.ts";

/** Under contention, heavy watchers get about this much in one slice. */
const sliceBytesMax = 1024 * 1024;
/** Making a response takes as long as copying this much. */
const responseBytes = 512;

/**
 * Limits the watch events of one round while light clients wait. A stream that gets none now catches up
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
    return this.#bytes >= sliceBytesMax;
  }

  spend(bytes: number): void {
    if (!this.#slices.isContended) return;
    this.#bytes += responseBytes + bytes;
    this.#askForSlice();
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
