import { assert, humanSize, MinHeap } from "../../base/index.ts";
import type { Clock, Log } from "../host/index.ts";
import { Holder, type HolderOwner, type Ledger } from "./holder.ts";
import { Overdrafts } from "./overdrafts.ts";

const MiB = 1024 * 1024;
const budgetBytesMin = 64 * MiB;
const budgetBytesDefault = 320 * MiB;
/** Above this share of the budget, memory is scarce. */
const scarceShare = 1 / 4;
/** A message of this length fits up to halfway between that share and the whole budget. */
const halfwayBytes = 128 * 1024;
/** The share of the budget that may be out as wide windows, whose bytes are charged only when they come. */
const lentShare = 1 / 4;
/** Stalls are counted in checks, so that a stall of our own process is not held against a client. */
const checkMs = 250;
/** A stalled call gives way after this long if another call needs its memory. */
const stalledMsMax = 5000;
/** A client's system can buffer half a megabyte, and takes no more until that is read: 10 s at 50 kB/s. */
const burstGapMsMax = 20_000;
/** It gives way after this long if memory is scarce, because nobody can buffer ahead meanwhile. */
const idleMsMax = 60_000;

/** What the client of an evicted call is told. */
export const stalledText =
  "quorate: the server is low on memory, and this call's client has stopped sending or reading";

/** A quarter of the memory that the process may use, within fixed bounds. */
export const budgetBytesFor = (memoryLimitBytes: number): number =>
  Math.max(budgetBytesMin, Math.min(budgetBytesDefault, Math.floor(memoryLimitBytes / 4)));

/** The calls that one check has reset. `largest` held most. */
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

/** The memory that all calls of a server hold. */
export class ByteAccount {
  readonly budgetBytes: number;
  /** The sum of all holders' bytes, with shared ones counted once. */
  bytes = 0;
  /** Bytes that are dropped before they would make memory scarce. */
  cachedBytes = 0;
  evictedCalls = 0;
  readonly #options: AccountOptions;
  /** The holders that have bytes. A Set's outgrown tables would keep ended calls until a full collection. */
  readonly #holders: Holder[] = [];
  /** The holders that have a cache, the least recently used first. */
  readonly #caches = new Set<Holder>();
  /** The number of holders of each shared object. */
  readonly #shared = new Map<object, number>();
  /** Oldest first. */
  readonly #waiters = new Set<Waiter>();
  /** The same, shortest first. It also has some that wait no longer. */
  readonly #shortest = new MinHeap<Waiter>((a, b) => a.bytes < b.bytes);
  readonly #overdrafts = new Overdrafts();
  #lentBytes = 0;
  #opened = 0;
  /** Bytes freed since waiters were last resumed. Theirs come later, so only this much is resumed. */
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

  /** While this is true, calls buffer nothing ahead of their clients. */
  get isScarce(): boolean {
    return this.bytes >= scarceShare * this.budgetBytes;
  }

  get isFull(): boolean {
    return this.bytes >= this.budgetBytes;
  }

  /** The first bytes of an upload cannot be held back. If even they are too many, uploads must be refused. */
  get isOverrun(): boolean {
    return this.bytes >= 2 * Math.max(this.budgetBytes, budgetBytesMin);
  }

  get waitingCalls(): number {
    return this.#waiters.size;
  }

  /** A count that changes when any client that is waited for sends or reads. */
  get progress(): number {
    return this.#holders.reduce((sum, { owner }) => sum + (owner.progress ?? 0), 0);
  }

  /** While this is true, wide windows that are not in use should be given back. */
  get isShortOfWindow(): boolean {
    return 2 * this.#lentBytes > lentShare * this.budgetBytes;
  }

  /** Allows a window to be this much wider, while memory is plentiful. A refusal costs only round trips. */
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
   * The longer a message is, the earlier it waits. So a flood leaves room for all that is shorter, and
   * an upload that is nearly complete gets further than one that has just begun.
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

  /** The last holder takes its place. */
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

  /** Resumes the shortest waiters that fit, up to `bytesMax` in all, and lets one more overdraw. */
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

  /** Resets stalled calls for as long as their memory is needed. */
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
