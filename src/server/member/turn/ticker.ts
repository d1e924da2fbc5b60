// Generates Raft's ticks, with the timing of Go's time.Ticker.
import { type Cancel, type Clock, every } from "../../../io/host/index.ts";

interface Task {
  readonly intervalMs: number;
  readonly run: () => void;
  dueMs: number;
}

/**
 * Calls `tick` every `intervalMs`. A late tick does not delay the following ones, since that would
 * lengthen election timeouts. Ticks that were missed entirely are skipped: a stalled process could
 * not hear from its peers, so that time must not count against them.
 */
export class Ticker {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #tick: () => void;
  readonly #tasks = new Set<Task>();
  #cancel: Cancel = () => {};

  constructor(clock: Clock, intervalMs: number, tick: () => void) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#tick = tick;
  }

  start(): void {
    this.#schedule(this.#clock.nowMs(), this.#intervalMs);
  }

  stop(): void {
    this.#cancel();
    this.#tasks.clear();
  }

  /**
   * Calls `run` about every `intervalMs`, together with the nearest tick, so that an idle member
   * wakes only for heartbeats. A task with a shorter interval than the ticks gets its own timer.
   */
  every(intervalMs: number, run: () => void): Cancel {
    if (intervalMs < this.#intervalMs) return every(this.#clock, intervalMs, run);
    const task = { intervalMs, run, dueMs: this.#clock.nowMs() + intervalMs };
    this.#tasks.add(task);
    return () => void this.#tasks.delete(task);
  }

  #runTasks(nowMs: number): void {
    for (const task of this.#tasks) {
      const isEachTick = task.intervalMs === this.#intervalMs;
      if (!isEachTick && task.dueMs - nowMs > this.#intervalMs / 2) continue;
      task.dueMs = nowMs + task.intervalMs;
      task.run();
    }
  }

  #schedule(nowMs: number, inMs: number): void {
    this.#cancel = this.#clock.after(inMs, () => {
      const thenMs = this.#clock.nowMs();
      const lateMs = thenMs - nowMs - inMs;
      const isMadeUp = lateMs < this.#intervalMs;
      this.#schedule(thenMs, this.#intervalMs - (isMadeUp ? Math.max(lateMs, 0) : 0));
      // Run the tasks first, so that after a stall, leases are extended before the turn can revoke
      // any.
      this.#runTasks(thenMs);
      this.#tick();
    });
  }
}
