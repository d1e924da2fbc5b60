// Raft's unit of time, kept as Go's time.Ticker keeps it.
import { type Cancel, type Clock, every } from "../../../io/host/index.ts";

interface Task {
  readonly intervalMs: number;
  readonly run: () => void;
  dueMs: number;
}

/**
 * Calls `tick` every `intervalMs`. A late tick does not delay later ones, which would lengthen election
 * timeouts. Delays over one interval are not made up, because a stalled process could not hear its
 * peers.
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
   * Calls `run` about every `intervalMs`, with the nearest tick, so that an idle member wakes only for its
   * heartbeats. A task that is due more often than those gets a timer of its own.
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
      // Tasks come first, so that leases are extended by a stall before the turn can revoke one.
      this.#runTasks(thenMs);
      this.#tick();
    });
  }
}
