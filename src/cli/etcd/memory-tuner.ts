// Has a quiet server process give malloc's free pages back. A busy one would only take them again.
import { performance } from "node:perf_hooks";
import { every } from "../../io/host/index.ts";
import { nodeClock, trimMalloc } from "../../io/host/node/index.ts";

const checkIntervalMs = 2000;
/** The share of the time in which the event loop is at work, from which the process counts as busy. */
const busyUtilization = 0.6;
/** After this many checks without load, the process is quiet. It then looks at its memory as often. */
const quietChecks = 5;
/** Trimming takes some milliseconds, so it waits until it may free this much. */
const trimmedBytesMin = 4 * 1024 * 1024;

export interface TunedProcess {
  /** The event loop's utilization since the last call, from 0 to 1. */
  utilization(): number;
  /** Resident memory outside V8's heap and the buffers. It includes what malloc holds free. */
  otherBytes(): number;
  trimMalloc(): void;
}

export class MemoryTuner {
  readonly #process: TunedProcess;
  #checksWithoutLoad = 0;
  /** The lowest `otherBytes` since the last trimming. */
  #otherBytesMin = 0;

  constructor(tuned: TunedProcess) {
    this.#process = tuned;
  }

  check(): void {
    if (this.#process.utilization() >= busyUtilization) {
      this.#checksWithoutLoad = 0;
      return;
    }
    if (++this.#checksWithoutLoad % quietChecks === 0) this.#trim();
  }

  #trim(): void {
    const otherBytes = this.#process.otherBytes();
    this.#otherBytesMin = Math.min(this.#otherBytesMin, otherBytes);
    if (otherBytes - this.#otherBytesMin < trimmedBytesMin) return;
    this.#process.trimMalloc();
    this.#otherBytesMin = this.#process.otherBytes();
  }
}

/** Only a program of ours calls this. A program that embeds the server keeps its own settings. */
export function tuneMemory(): void {
  let before = performance.eventLoopUtilization();
  const tuner = new MemoryTuner({
    utilization: () => {
      const [earlier, now] = [before, performance.eventLoopUtilization()];
      before = now;
      return performance.eventLoopUtilization(now, earlier).utilization;
    },
    otherBytes: () => {
      const { rss, heapTotal, external } = process.memoryUsage();
      return rss - heapTotal - external;
    },
    trimMalloc,
  });
  every(nodeClock, checkIntervalMs, () => tuner.check());
}
