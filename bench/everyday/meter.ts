// Reads what processes use while a load runs, so that any part of the run can be evaluated afterwards.
import { readdirSync, readFileSync } from "node:fs";
import { usageOf } from "../../test/e2e/server-process.ts";
import { median } from "../report.ts";

/** Totals of all processes, or their increase in a second. */
export interface Used {
  readonly cpuMs: number;
  readonly writtenBytes: number;
  /** How often a thread went to sleep, and so had to be woken. */
  readonly wakeUps: number;
}

/** Of the largest process. */
export interface Memory {
  readonly residentBytes: number;
  /** The resident memory that no file backs. */
  readonly anonymousBytes: number;
}

interface Reading extends Used, Memory {
  readonly atMs: number;
}

const intervalMs = 250;

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

export class Meter implements Disposable {
  readonly #pids: readonly number[];
  readonly #readings: Reading[] = [];
  /** The last count of each thread. Threads that have ended stay in it. */
  readonly #wakeUps = new Map<string, number>();
  readonly #timer = setInterval(() => this.#read(), intervalMs);
  #failure: unknown;

  constructor(pids: readonly number[]) {
    this.#pids = pids;
    this.#read();
  }

  /** The use a second between two times of `performance.now()`. Throws if a process has ended. */
  perSecond(fromMs: number, toMs: number): Used {
    this.#read();
    if (this.#failure !== undefined) throw new Error("a member ended", { cause: this.#failure });
    const [first, last] = [this.#nearest(fromMs), this.#nearest(toMs)];
    const rate = (name: keyof Used): number =>
      (1000 * (last[name] - first[name])) / (last.atMs - first.atMs);
    return { cpuMs: rate("cpuMs"), writtenBytes: rate("writtenBytes"), wakeUps: rate("wakeUps") };
  }

  /** The medians between two times. */
  memory(fromMs: number, toMs: number): Memory {
    const readings = this.#readings.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    return {
      residentBytes: median(readings.map((one) => one.residentBytes)),
      anonymousBytes: median(readings.map((one) => one.anonymousBytes)),
    };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #nearest(atMs: number): Reading {
    const distance = (reading: Reading): number => Math.abs(reading.atMs - atMs);
    return this.#readings.reduce((best, one) => (distance(one) < distance(best) ? one : best));
  }

  #read(): void {
    try {
      const usages = this.#pids.map(usageOf);
      for (const pid of this.#pids) this.#readThreads(pid);
      this.#readings.push({
        atMs: performance.now(),
        cpuMs: sum(usages.map((one) => one.cpuMilliseconds)),
        writtenBytes: sum(usages.map((one) => one.writtenBytes)),
        residentBytes: Math.max(...usages.map((one) => one.residentBytes)),
        anonymousBytes: Math.max(...usages.map((one) => one.anonymousBytes)),
        wakeUps: sum([...this.#wakeUps.values()]),
      });
    } catch (error) {
      this.#failure ??= error;
    }
  }

  #readThreads(pid: number): void {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      try {
        const status = readFileSync(`/proc/${pid}/task/${thread}/status`, "utf8");
        this.#wakeUps.set(thread, Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]));
      } catch {
        // The thread ended after it was listed.
      }
    }
  }
}
