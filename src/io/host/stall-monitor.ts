// Measures the event loop's delay with a timer that fires every few milliseconds. The delay shows long
// synchronous work, and an overloaded machine too.
import { Histogram } from "../../base/index.ts";
import type { Cancel, Clock } from "./clock.ts";
import type { Log } from "./log.ts";

const everyMs = 20;
/** A thread that was idle for a second is sampled less often, because sampling was most of its work. */
const idleEveryMs = 100;
const idleShare = 0.05;
const idleSamplesMax = 50;
/** A stall of this length is logged, because by default a heartbeat is due every 100 ms. */
const warnFromMs = 150;
/** Shortest interval between two warnings. */
const warnEveryMs = 10_000;
/** Bucket bounds of the delay histogram. */
export const stallBoundsSeconds: readonly number[] = [
  0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.25, 0.5, 1, 2.5, 5,
];

export class StallMonitor {
  /** The loop's delay at each sample, in seconds. */
  readonly delays = new Histogram(stallBoundsSeconds);
  /** The thread's CPU seconds between two samples. No synchronous task took longer. */
  readonly busy = new Histogram(stallBoundsSeconds);
  /** The longest stall since the start, in milliseconds. */
  longestMs = 0;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #threadCpuMs: () => number;
  #spentMs = 0;
  /** Consecutive samples that found the thread idle. */
  #idleSamples = 0;
  #cancel: Cancel = () => {};
  #dueMs = 0;
  #warnedMs = -Infinity;

  /** `threadCpuMs` returns the thread's CPU time so far. */
  constructor(clock: Clock, log: Log, threadCpuMs: () => number = () => 0) {
    this.#clock = clock;
    this.#log = log;
    this.#threadCpuMs = threadCpuMs;
  }

  start(): void {
    this.#spentMs = this.#threadCpuMs();
    this.#schedule();
  }

  #schedule(): void {
    const waitMs = this.#idleSamples < idleSamplesMax ? everyMs : idleEveryMs;
    this.#dueMs = this.#clock.nowMs() + waitMs;
    this.#cancel = this.#clock.after(waitMs, () => {
      const nowMs = this.#clock.nowMs();
      const spentMs = this.#record(Math.max(0, nowMs - this.#dueMs), nowMs);
      this.#idleSamples = spentMs < waitMs * idleShare ? this.#idleSamples + 1 : 0;
      this.#schedule();
    });
  }

  stop(): void {
    this.#cancel();
  }

  /** Returns the thread's CPU time since the last sample. */
  #record(lateMs: number, nowMs: number): number {
    this.delays.observe(lateMs / 1000);
    const allMs = this.#threadCpuMs();
    const spentMs = Math.max(0, allMs - this.#spentMs);
    this.busy.observe(spentMs / 1000);
    this.#spentMs = allMs;
    if (lateMs > this.longestMs) this.longestMs = lateMs;
    if (lateMs >= warnFromMs && nowMs - this.#warnedMs >= warnEveryMs) {
      this.#warnedMs = nowMs;
      this.#log.warn("the event loop stood still", { took: `${Math.round(lateMs)}ms` });
    }
    return spentMs;
  }
}
