// A clock that runs normally and can be advanced, so a test need not wait for a lease to expire.
import { MinHeap } from "../base/index.ts";
import type { Cancel, Clock } from "../io/host/index.ts";
import { nodeClock } from "../io/host/node/index.ts";

interface Timer {
  readonly dueMs: number;
  readonly order: number;
  fn: (() => void) | undefined;
}

/** The largest single jump. A leader treats half a second as a stall and would extend its leases. */
const stepMs = 250;

export class VirtualClock implements Clock {
  #skippedMs = 0;
  #made = 0;
  readonly #timers = new MinHeap<Timer>(
    (a, b) => a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order),
  );
  #cancelAlarm: Cancel = () => {};

  nowMs(): number {
    return performance.now() + this.#skippedMs;
  }

  wallMs(): number {
    return Date.now() + this.#skippedMs;
  }

  after(ms: number, fn: () => void): Cancel {
    const timer: Timer = { dueMs: this.nowMs() + ms, order: this.#made++, fn };
    this.#timers.push(timer);
    if (this.#timers.peek() === timer) this.#setAlarm();
    return () => {
      timer.fn = undefined;
    };
  }

  soon(fn: () => void): void {
    queueMicrotask(fn);
  }

  later(fn: () => void): void {
    setImmediate(fn);
  }

  /** Moves time on without telling anybody: what became due comes with the next turn of the event loop. */
  skip(ms: number): void {
    this.#skippedMs += ms;
    this.#setAlarm();
  }

  /** Moves time on in steps; `settle` waits for what is under way between two of them, if anything is. */
  async advance(ms: number, settle: () => Promise<void> | undefined): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      this.#skippedMs += Math.min(stepMs, leftMs);
      this.#run();
      const settled = settle();
      if (settled !== undefined) await settled;
    }
  }

  #run(): void {
    const nowMs = this.nowMs();
    for (let first = this.#timers.peek(); first !== undefined; first = this.#timers.peek()) {
      if (first.fn !== undefined && first.dueMs > nowMs) break;
      this.#timers.pop();
      first.fn?.();
    }
    this.#setAlarm();
  }

  /** One timer of Node stands for all. */
  #setAlarm(): void {
    this.#cancelAlarm();
    const first = this.#timers.peek();
    if (first === undefined) return;
    const waitMs = Math.ceil(Math.max(0, first.dueMs - this.nowMs()));
    this.#cancelAlarm = nodeClock.after(waitMs, () => this.#run());
  }
}
