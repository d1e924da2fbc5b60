// Counts bytes that the server holds for its connections, and makes the largest holders wait.
import type { Clock } from "../host/index.ts";
import type { CallUsage } from "./method.ts";

/** Waiting calls of one connection that continue in one round of the event loop. */
const resumedPerRound = 64;
/** A connection may exceed its share by one message, until the pool holds this multiple of its limit. */
const exhaustedFactor = 3;
const readerBytesMax = 1024 * 1024;
/** While calls wait for an exhausted pool, a call whose client reads nothing for this long is evicted. */
const stalledSecondsMax = 5;

/** A call whose client may leave bytes unread. */
export interface Holder {
  readonly usage: CallUsage | undefined;
  /** Drops the unread bytes and breaks the call off. */
  evict(): void;
}

/** Unread bytes of unary answers, and of streams. */
export type UnreadPools = Readonly<Record<"answers" | "streams", BacklogPool>>;

type PoolClock = Pick<Clock, "later" | "after">;

/** One kind of bytes, summed over all connections. */
export class BacklogPool {
  readonly bytesMax: number;
  bytes = 0;
  /** The number of connections that hold bytes of this pool. */
  holders = 0;
  /** How often bytes were added above the limit. */
  overflows = 0;
  /** Called after the sum has fallen back to the limit. */
  onRelieved: (() => void) | undefined;
  readonly #clock: PoolClock;
  readonly #waiting = new Set<Backlog>();
  /** Calls that wait while the pool is exhausted, in order of arrival. */
  readonly #starved = new Map<object, () => void>();
  /** Seconds for which each call with unread bytes has read nothing while others were starved. */
  readonly #stalls = new Map<Holder, number>();
  #isDue = false;
  #isCheckDue = false;

  constructor(bytesMax: number, clock: PoolClock) {
    this.bytesMax = bytesMax;
    this.#clock = clock;
  }

  get isOverLimit(): boolean {
    return this.bytes > this.bytesMax;
  }

  /** True when each stream should stop at its first unread message, so that many streams fit. */
  get isScarce(): boolean {
    return 2 * this.bytes > this.bytesMax;
  }

  get isExhausted(): boolean {
    return this.bytes > exhaustedFactor * this.bytesMax;
  }

  noteUnread(call: Holder, before: number, now: number): void {
    if (now === 0) this.#stalls.delete(call);
    else if (before === 0 || now < before) this.#stalls.set(call, 0);
  }

  waitForRoom(call: object, resume: () => void): void {
    this.#starved.set(call, resume);
    this.#checkLater();
  }

  cancel(call: object): void {
    this.#starved.delete(call);
  }

  #checkLater(): void {
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;
    this.#clock.after(1000, () => {
      this.#isCheckDue = false;
      if (this.#starved.size === 0) return;
      this.#checkLater();
      for (const [call, seconds] of this.#stalls) {
        if (seconds + 1 < stalledSecondsMax) this.#stalls.set(call, seconds + 1);
        else if (this.isOverLimit) call.evict();
      }
    });
  }

  #resumeStarved(): void {
    let left = resumedPerRound;
    for (const [call, resume] of this.#starved) {
      if (this.isExhausted) return;
      if (left-- === 0) return this.#resumeLater();
      this.#starved.delete(call);
      resume();
    }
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
      this.#resumeStarved();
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

  /** Records that a call's unread bytes have changed. */
  countUnread(call: Holder, before: number, now: number): void {
    this.add(now - before);
    this.pool.noteUnread(call, before, now);
    if (call.usage !== undefined) call.usage.unreadBytes += now - before;
  }

  /** Whether the call must stop producing responses. */
  holdsBack({ usage }: Holder): boolean {
    const { pool } = this;
    if (this.isFull) return true;
    if (!pool.isExhausted || usage?.goesFirst === true) return false;
    // Clients that read their answers get twice the limit.
    const reads = usage !== undefined && usage.group.unreadBytes < readerBytesMax;
    return !reads || pool.bytes > 2 * exhaustedFactor * pool.bytesMax;
  }

  /** Calls `resume` once the backlog is not full, in order of arrival. Each call has at most one wait. */
  wait(call: object, resume: () => void): void {
    if (!this.mustWait && this.pool.isExhausted) return this.pool.waitForRoom(call, resume);
    (this.#waiters ??= new Map()).set(call, resume);
    this.pool.enqueue(this);
  }

  cancel(call: object): void {
    this.#waiters?.delete(call);
    this.pool.cancel(call);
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
