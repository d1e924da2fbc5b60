import { assert, humanSize, MinHeap } from "../../base/index.ts";
import type { Clock, Log } from "../host/index.ts";
import { Holder, type HolderOwner, type Ledger } from "./holder.ts";
import { Overdrafts } from "./overdrafts.ts";

const MiB = 1024 * 1024;
const budgetBytesMin = 64 * MiB;
const budgetBytesDefault = 320 * MiB;
/** Memory counts as scarce once this fraction of the budget is in use. */
const scarceShare = 1 / 4;
/**
 * Sets how quickly the admission threshold falls with a message's length (see `#fits`). For a
 * message of this length, the threshold is halfway between `scarceShare` and the whole budget.
 */
const halfwayBytes = 128 * 1024;
/**
 * The fraction of the budget that may be lent out to widen flow-control windows. It needs its own
 * limit, because the bytes that a window allows are not charged until they arrive.
 */
const lentShare = 1 / 4;
/**
 * The interval between checks for stalled calls. A stall is measured by counting checks rather than
 * by reading the clock, so that a pause of our own process is not blamed on a client.
 */
const checkMs = 250;
/** A call that has stalled for this long is reset if another call needs its memory. */
const stalledMsMax = 5000;
/**
 * Replaces `stalledMsMax` for a client that reads in bursts. Its operating system can buffer half a
 * megabyte, and accepts no more until the client has read that, which takes 10 s at 50 kB/s.
 */
const burstGapMsMax = 20_000;
/**
 * A call that has stalled for this long is reset whenever memory is scarce, even if no call is
 * waiting, because the scarcity keeps all other calls from buffering ahead of their clients.
 */
const idleMsMax = 60_000;

/** The error message that the client of an evicted call receives. */
export const stalledText =
  "quorate: the server is low on memory, and this call's client has stopped sending or reading";

/** Returns the default budget: a quarter of the process's memory limit, within fixed bounds. */
export const budgetBytesFor = (memoryLimitBytes: number): number =>
  Math.max(budgetBytesMin, Math.min(budgetBytesDefault, Math.floor(memoryLimitBytes / 4)));

/** Summarizes the calls that one check has reset. `largest` is the one that held the most memory. */
export interface Eviction {
  readonly calls: number;
  readonly bytes: number;
  readonly largest: HolderOwner;
}

export const logEvictions =
  (log: Log) =>
  ({ calls, bytes, largest }: Eviction): void =>
    log.warn("low on memory; reset calls whose clients stopped sending or reading", {
      calls,
      freed: humanSize(bytes),
      remote: largest.peer?.address ?? "",
      path: largest.path ?? "",
    });

interface AccountOptions {
  readonly clock: Pick<Clock, "later" | "after">;
  readonly budgetBytes?: number | undefined;
  readonly onEviction?: (eviction: Eviction) => void;
}

interface Waiter {
  readonly holder: Holder;
  readonly bytes: number;
  readonly resume: () => void;
}

/**
 * ByteAccount tracks the memory that a server's calls hold, and keeps it near a budget.
 *
 * Each call opens a `Holder` and reports its bytes through it. Before a call receives or builds a
 * large message, it asks whether the message fits, and waits if it does not. Waiting calls are
 * resumed as memory is freed, shortest message first, or when they are granted an overdraft (see
 * overdrafts.ts). While memory is scarce, a periodic check resets the calls whose clients have
 * stopped sending or reading.
 */
export class ByteAccount {
  readonly budgetBytes: number;
  /** The total charged to all holders. Bytes that several holders share are counted once. */
  bytes = 0;
  /** The total size of the holders' caches, which are dropped before they would make memory scarce. */
  cachedBytes = 0;
  evictedCalls = 0;
  readonly #options: AccountOptions;
  /**
   * The holders that are charged for any bytes. This is an array rather than a Set, because the
   * tables that a Set has outgrown would keep finished calls alive until a full garbage collection.
   */
  readonly #holders: Holder[] = [];
  /** The holders that have a cache, the least recently used first. */
  readonly #caches = new Set<Holder>();
  /** The number of holders of each shared object. */
  readonly #shared = new Map<object, number>();
  /** The calls that are waiting for memory, oldest first. */
  readonly #waiters = new Set<Waiter>();
  /** The same waiters, shortest message first. Those that have stopped waiting are removed lazily. */
  readonly #shortest = new MinHeap<Waiter>((a, b) => a.bytes < b.bytes);
  readonly #overdrafts = new Overdrafts();
  #lentBytes = 0;
  #opened = 0;
  /**
   * The bytes freed since waiters were last resumed. A resumed waiter is not charged until its
   * bytes arrive, so without this limit, one release could resume every waiter at once.
   */
  #freedBytes = 0;
  #isResumeDue = false;
  #isCheckDue = false;
  readonly #ledger: Ledger = {
    charge: (holder, change) => this.#charge(holder, change, change),
    chargeCache: (holder, change) => this.#chargeCache(holder, change),
    chargeShared: (holder, shared, change) => this.#chargeShared(holder, shared, change),
    fits: (holder, bytes) => this.#fits(bytes) || this.#overdrafts.covers(holder),
    isCharged: (shared) => this.#shared.has(shared),
    wait: (holder, bytes, resume) => this.#wait({ holder, bytes, resume }),
  };

  constructor(options: AccountOptions) {
    this.#options = options;
    this.budgetBytes = options.budgetBytes ?? budgetBytesDefault;
  }

  /** True if at least `scarceShare` of the budget is in use. Calls then stop buffering ahead. */
  get isScarce(): boolean {
    return this.bytes >= scarceShare * this.budgetBytes;
  }

  get isFull(): boolean {
    return this.bytes >= this.budgetBytes;
  }

  /**
   * True if new uploads must be rejected. Flow control cannot hold back the first bytes of an
   * upload, so enough uploads can exceed the budget even though all of them are waiting.
   */
  get isOverrun(): boolean {
    return this.bytes >= 2 * Math.max(this.budgetBytes, budgetBytesMin);
  }

  get waitingCalls(): number {
    return this.#waiters.size;
  }

  /** A counter that changes when any client that a call is waiting for sends or reads. */
  get progress(): number {
    return this.#holders.reduce((sum, { owner }) => sum + (owner.progress ?? 0), 0);
  }

  /**
   * True if over half of the window allowance is lent out. Unused wide windows should then be
   * returned.
   */
  get isShortOfWindow(): boolean {
    return 2 * this.#lentBytes > lentShare * this.budgetBytes;
  }

  /**
   * Asks to widen a flow-control window by `bytes`, and returns true if that is allowed. It is
   * allowed only while memory is plentiful, since a refusal merely costs the client more round
   * trips.
   */
  lendWindow(bytes: number): boolean {
    if (this.isScarce || this.#lentBytes + bytes > lentShare * this.budgetBytes) return false;
    this.#lentBytes += bytes;
    return true;
  }

  returnWindow(bytes: number): void {
    this.#lentBytes -= bytes;
    assert(this.#lentBytes >= 0, "no more window is returned than was lent", this.#lentBytes);
  }

  open(owner: HolderOwner): Holder {
    return new Holder(this.#ledger, owner, this.#opened++);
  }

  /**
   * Returns true if a message of this length may be admitted now. The longer the message, the lower
   * the usage at which it has to wait. A flood of large messages therefore leaves room for shorter
   * ones, and an upload that is nearly complete is admitted before one that has just begun.
   */
  #fits(bytes: number): boolean {
    const share = scarceShare + ((1 - scarceShare) * halfwayBytes) / (halfwayBytes + bytes);
    return this.bytes < share * this.budgetBytes;
  }

  #charge(holder: Holder, change: number, totalChange: number): void {
    if (change === 0) return;
    if (holder.bytes === 0) holder.index = this.#holders.push(holder) - 1;
    holder.bytes += change;
    this.bytes += totalChange;
    if (holder.bytes === 0) {
      this.#remove(holder);
      holder.idleChecks = 0;
      this.#overdrafts.spend(holder);
      assert(this.#holders.length > 0 || this.bytes === 0, "an account without holders is at zero");
    }
    if (change > 0) {
      if (this.cachedBytes > 0) this.#dropCaches();
      if (this.isScarce) this.#checkLater();
    } else if (this.#waiters.size > 0) {
      this.#freedBytes -= totalChange;
      this.#resumeLater();
    }
  }

  /** Removes a holder from `#holders` in constant time, by moving the last one into its slot. */
  #remove(holder: Holder): void {
    const last = this.#holders.pop()!;
    if (last === holder) return;
    last.index = holder.index;
    this.#holders[last.index] = last;
  }

  #chargeShared(holder: Holder, shared: object, change: number): void {
    const before = this.#shared.get(shared) ?? 0;
    const after = before + Math.sign(change);
    if (after === 0) this.#shared.delete(shared);
    else this.#shared.set(shared, after);
    this.#charge(holder, change, before === 0 || after === 0 ? change : 0);
  }

  #chargeCache(holder: Holder, change: number): void {
    if (change === 0) return;
    holder.cachedBytes += change;
    this.cachedBytes += change;
    this.#caches.delete(holder);
    if (holder.cachedBytes > 0) this.#caches.add(holder);
    if (change > 0) this.#dropCaches();
  }

  #dropCaches(): void {
    for (const holder of this.#caches) {
      if (this.bytes + this.cachedBytes <= scarceShare * this.budgetBytes) return;
      holder.dropCache!();
      holder.setCached(0);
    }
  }

  #wait(waiter: Waiter): () => void {
    this.#waiters.add(waiter);
    this.#shortest.push(waiter);
    this.#resumeLater();
    this.#checkLater();
    return () => this.#waiters.delete(waiter);
  }

  #shortestWaiter(): Waiter | undefined {
    const heap = this.#shortest;
    while (heap.size > 0 && !this.#waiters.has(heap.peek()!)) heap.pop();
    return heap.peek();
  }

  #resumeLater(): void {
    if (this.#isResumeDue) return;
    this.#isResumeDue = true;
    this.#options.clock.later(() => {
      this.#isResumeDue = false;
      this.#resume(this.#freedBytes);
    });
  }

  /**
   * Resumes the shortest waiters that fit, up to `bytesMax` in total, and then tries to grant an
   * overdraft to one of the rest.
   */
  #resume(bytesMax: number): void {
    this.#freedBytes = 0;
    for (let left = bytesMax; left > 0;) {
      const waiter = this.#shortestWaiter();
      if (waiter === undefined || !this.#fits(waiter.bytes)) break;
      left -= Math.max(1, waiter.bytes);
      this.#waiters.delete(waiter);
      waiter.resume();
    }
    const shortest = this.#shortestWaiter();
    if (shortest === undefined) return;
    const freeBytes = this.budgetBytes - this.bytes;
    const waiter = this.#overdrafts.grant(this.#waiters, { freeBytes, shortest });
    if (waiter === undefined) return;
    this.#waiters.delete(waiter);
    waiter.resume();
  }

  #checkLater(): void {
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;
    this.#options.clock.after(checkMs, () => {
      this.#isCheckDue = false;
      this.#check();
      if (this.isScarce || this.#waiters.size > 0) this.#checkLater();
    });
  }

  #check(): void {
    const stalled: Holder[] = [];
    for (const holder of this.#holders) {
      const { progress } = holder.owner;
      const isIdle = progress !== undefined && progress === holder.progress;
      holder.idleChecks = isIdle ? holder.idleChecks + 1 : 0;
      holder.progress = progress;
      const limitMs = holder.owner.readsInBursts === true ? burstGapMsMax : stalledMsMax;
      if (holder.idleChecks * checkMs >= limitMs) stalled.push(holder);
    }
    this.#overdrafts.check();
    this.#evict(stalled.sort((a, b) => b.bytes - a.bytes));
    this.#shortest.keep((waiter) => this.#waiters.has(waiter));
    this.#resume(Math.max(1, this.budgetBytes - this.bytes));
  }

  /** Resets stalled calls, largest first, until their memory is no longer needed. */
  #evict(largestFirst: readonly Holder[]): void {
    const before = { bytes: this.bytes, calls: this.evictedCalls };
    let largest: HolderOwner | undefined;
    for (const holder of largestFirst) {
      const isNeeded = !this.#fits(this.#shortestWaiter()?.bytes ?? 0);
      const isOverdue = this.isScarce && holder.idleChecks * checkMs >= idleMsMax;
      if (!isNeeded && !isOverdue) continue;
      largest ??= holder.owner;
      this.evictedCalls++;
      holder.owner.evict();
      assert(holder.bytes === 0, "an evicted call holds nothing", holder.bytes);
    }
    if (largest === undefined) return;
    const calls = this.evictedCalls - before.calls;
    this.#options.onEviction?.({ calls, bytes: before.bytes - this.bytes, largest });
  }
}
