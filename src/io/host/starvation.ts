// Tells whether a thread is short of CPU time. The event loop's delay does not show that, because Linux
// wakes a thread promptly while it uses less than its share, however small that share is.

/** A thread is starved if it has waited for a core this many times as long as it has run. */
const starvedRatio = 2;

export interface ThreadTimes {
  readonly cpuMs: number;
  /** How long it has waited for a core. */
  readonly waitMs: number;
}

export const isStarved = ({ cpuMs, waitMs }: ThreadTimes): boolean => waitMs > starvedRatio * cpuMs;

/** Judges only the time since the last call of `sample` but one. */
export class StarvationMonitor {
  readonly #read: () => ThreadTimes;
  #older: ThreadTimes;
  #newer: ThreadTimes;

  /** `read` returns the thread's times so far. */
  constructor(read: () => ThreadTimes) {
    this.#read = read;
    this.#older = this.#newer = read();
  }

  sample(): void {
    this.#older = this.#newer;
    this.#newer = this.#read();
  }

  get isStarved(): boolean {
    const { cpuMs, waitMs } = this.#read();
    return isStarved({ cpuMs: cpuMs - this.#older.cpuMs, waitMs: waitMs - this.#older.waitMs });
  }
}
