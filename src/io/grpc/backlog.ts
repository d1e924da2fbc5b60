// Counts bytes that the server holds for its connections, and makes the largest holders wait.
import type { Clock } from "../host/index.ts";

/** Waiting calls of one connection that continue in one round of the event loop. */
const resumedPerRound = 64;

/** One kind of bytes, summed over all connections. */
export class BacklogPool {
  readonly bytesMax: number;
  bytes = 0;
  /** Connections that hold any. */
  holders = 0;
  /** How often bytes were added above the limit. */
  overflows = 0;
  /** Called after the sum has fallen back to the limit. */
  onRelieved: (() => void) | undefined;
  readonly #clock: Pick<Clock, "later">;
  readonly #waiting = new Set<Backlog>();
  #isDue = false;

  constructor(bytesMax: number, clock: Pick<Clock, "later">) {
    this.bytesMax = bytesMax;
    this.#clock = clock;
  }

  get isOverLimit(): boolean {
    return this.bytes > this.bytesMax;
  }

  add(bytes: number): void {
    const wasOver = this.isOverLimit;
    this.bytes += bytes;
    if (bytes > 0 && this.isOverLimit) this.overflows++;
    if (bytes < 0 && (wasOver || this.#waiting.size > 0)) this.#resumeLater();
  }

  enqueue(backlog: Backlog): void {
    this.#waiting.add(backlog);
    if (!backlog.isFull) this.#resumeLater();
  }

  #resumeLater(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#clock.later(() => {
      this.#isDue = false;
      if (!this.isOverLimit) this.onRelieved?.();
      for (const backlog of Array.from(this.#waiting)) {
        backlog.resume();
        if (!backlog.hasWaiters) this.#waiting.delete(backlog);
        else if (!backlog.isFull) this.#resumeLater();
      }
    });
  }
}

/** One connection's part of a pool. */
export class Backlog {
  readonly pool: BacklogPool;
  #bytes = 0;
  #waiters: Map<object, () => void> | undefined;

  constructor(pool: BacklogPool) {
    this.pool = pool;
  }

  /** True while the pool is over its limit and this connection holds more than an equal share. */
  get isFull(): boolean {
    const { pool } = this;
    return pool.isOverLimit && this.#bytes * pool.holders > pool.bytesMax;
  }

  get hasWaiters(): boolean {
    return this.#waiters !== undefined && this.#waiters.size > 0;
  }

  /** Whether a new call must wait, also behind those that wait already. */
  get mustWait(): boolean {
    return this.isFull || this.hasWaiters;
  }

  /** Adds bytes, or takes them away. */
  add(bytes: number): void {
    if (this.#bytes === 0) this.pool.holders++;
    this.#bytes += bytes;
    if (this.#bytes === 0) this.pool.holders--;
    this.pool.add(bytes);
  }

  /** Calls `resume` once the backlog is not full, in order of arrival. A call waits for one thing. */
  wait(call: object, resume: () => void): void {
    (this.#waiters ??= new Map()).set(call, resume);
    this.pool.enqueue(this);
  }

  cancel(call: object): void {
    this.#waiters?.delete(call);
  }

  resume(): void {
    let left = resumedPerRound;
    for (const [call, resume] of this.#waiters ?? []) {
      if (left-- === 0 || this.isFull) return;
      this.cancel(call);
      resume();
    }
  }
}
