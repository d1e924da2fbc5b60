// A clock that runs normally and can be advanced, so a test need not wait for a lease to expire.
//
// Time passes in two ways. A step moves everything, and members need real time after each to exchange
// their heartbeats. A jump leaves the members' monotonic time and their short timers where they are, so
// raft notices nothing, and moves only the wall clock and the long timers.
import { MinHeap } from "../base/index.ts";
import type { Cancel, Clock } from "../io/host/index.ts";
import { nodeClock } from "../io/host/node/index.ts";

interface Timer {
  readonly dueMs: number;
  readonly order: number;
  fn: (() => void) | undefined;
}

/** Longer than the timeouts of raft, of requests and of peer connections. */
const longTimerMsMin = 10_000;

const isEarlier = (a: Timer, b: Timer): boolean =>
  a.dueMs < b.dueMs || (a.dueMs === b.dueMs && a.order < b.order);

export class VirtualClock implements Clock {
  #steppedMs = 0;
  #jumpedMs = 0;
  #timerCount = 0;
  /** These are due by `nowMs`. */
  readonly #shortTimers = new MinHeap<Timer>(isEarlier);
  /** These are due by `elapsedMs`. */
  readonly #longTimers = new MinHeap<Timer>(isEarlier);
  #cancelAlarm: Cancel = () => {};

  nowMs(): number {
    return nodeClock.nowMs() + this.#steppedMs;
  }

  /** Like `nowMs`, but with the jumps. */
  elapsedMs(): number {
    return this.nowMs() + this.#jumpedMs;
  }

  wallMs(): number {
    return nodeClock.wallMs() + this.#steppedMs + this.#jumpedMs;
  }

  after(ms: number, fn: () => void): Cancel {
    const isLong = ms >= longTimerMsMin;
    const timers = isLong ? this.#longTimers : this.#shortTimers;
    const dueMs = (isLong ? this.elapsedMs() : this.nowMs()) + ms;
    const timer: Timer = { dueMs, order: this.#timerCount++, fn };
    timers.push(timer);
    if (timers.peek() === timer) this.#setAlarm();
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

  /** Like `step`, but the timers that become due run with the next turn of the event loop. */
  skip(ms: number): void {
    this.#steppedMs += ms;
    this.#setAlarm();
  }

  /** Moves only the wall clock and the long timers. */
  jump(ms: number): void {
    for (let leftMs = ms; leftMs > 0;) {
      const partMs = Math.min(leftMs, Math.max(1, this.#untilLongTimerMs));
      leftMs -= partMs;
      this.#jumpedMs += partMs;
      this.#runDue(this.#longTimers, this.elapsedMs());
    }
    this.#setAlarm();
  }

  /** Moves all time, and runs the timers that become due. */
  step(ms: number): void {
    this.#steppedMs += ms;
    this.#run();
  }

  get #untilLongTimerMs(): number {
    return (this.#longTimers.peek()?.dueMs ?? Infinity) - this.elapsedMs();
  }

  #run(): void {
    this.#runDue(this.#shortTimers, this.nowMs());
    this.#runDue(this.#longTimers, this.elapsedMs());
    this.#setAlarm();
  }

  #runDue(timers: MinHeap<Timer>, nowMs: number): void {
    for (let first = timers.peek(); first !== undefined; first = timers.peek()) {
      if (first.fn !== undefined && first.dueMs > nowMs) break;
      timers.pop();
      first.fn?.();
    }
  }

  /** Sets the one Node timer that serves all virtual timers. */
  #setAlarm(): void {
    this.#cancelAlarm();
    const untilShortMs = (this.#shortTimers.peek()?.dueMs ?? Infinity) - this.nowMs();
    const waitMs = Math.min(untilShortMs, this.#untilLongTimerMs);
    if (waitMs === Infinity) return;
    this.#cancelAlarm = nodeClock.after(Math.ceil(Math.max(0, waitMs)), () => this.#run());
  }
}
