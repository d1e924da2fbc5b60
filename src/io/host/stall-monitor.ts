// Measures the event loop's delay by how late the member's heartbeats are. The delay shows long
// synchronous work, and an overloaded machine too.
import { Histogram } from "../../base/index.ts";
import type { Clock } from "./clock.ts";
import type { Log } from "./log.ts";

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
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #log: Log;
  readonly #threadCpuMs: () => number;
  #spentMs: number;
  #sampledMs: number;
  #warnedMs = -Infinity;

  /** `threadCpuMs` returns the thread's CPU time so far. */
  constructor(clock: Pick<Clock, "nowMs">, log: Log, threadCpuMs: () => number) {
    this.#clock = clock;
    this.#log = log;
    this.#threadCpuMs = threadCpuMs;
    this.#spentMs = threadCpuMs();
    this.#sampledMs = clock.nowMs();
  }

  /** Call it from a timer that is due every `intervalMs`. */
  sample(intervalMs: number): void {
    const [nowMs, spentMs] = [this.#clock.nowMs(), this.#threadCpuMs()];
    const lateMs = Math.max(0, nowMs - this.#sampledMs - intervalMs);
    this.delays.observe(lateMs / 1000);
    this.busy.observe(Math.max(0, spentMs - this.#spentMs) / 1000);
    this.#sampledMs = nowMs;
    this.#spentMs = spentMs;
    if (lateMs < warnFromMs || nowMs - this.#warnedMs < warnEveryMs) return;
    this.#warnedMs = nowMs;
    this.#log.warn("the event loop stalled", { took: `${Math.round(lateMs)}ms` });
  }
}
