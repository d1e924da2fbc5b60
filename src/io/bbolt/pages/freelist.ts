import { assert } from "../../../base/index.ts";

/** Free runs of at least this length are used up before single free pages. */
const runPagesMin = 32;
/** Longer runs share the hint of this length. */
const runHintsMax = 64;

/** Pages [from, to). */
export interface PageRange {
  readonly from: number;
  readonly to: number;
}

interface PendingPages {
  /** The transaction that freed them. */
  readonly txid: number;
  /** Pairs: first id, number of pages. */
  runs: number[];
  /** The value of `#readersEnded` when these pages were last checked. */
  checkedAt: number;
}

/**
 * Tracks the pages that may be written. A page freed by transaction T stays pending while a reader
 * may still see it, that is, while a reader's snapshot is at least as new as the page and older
 * than T. Free pages are kept in a bitmap, which takes 32 KiB for a file of 1 GiB, and in which the
 * lowest free page is found by scanning words.
 */
export class Freelist {
  #bits = new Uint32Array(64);
  /** The transaction that allocated each page, counted from `#epoch`; 0 if earlier. */
  #allocatedAt = new Uint32Array(2048);
  readonly #epoch: number;
  #freeCount = 0;
  #pending: PendingPages[] = [];
  #pendingCount = 0;
  #readersEnded = 0;
  /** The running transaction's allocations, as pairs of first id and number of pages. */
  #taken: number[] = [];
  #run = { next: 0, end: 0 };
  #hasRuns = true;
  #lowest = 0;
  /** The running transaction allocates no page in this range. */
  #avoided: PageRange | undefined;
  /** For each length, a page below which no free run of that length begins. */
  readonly #runHints = new Float64Array(runHintsMax + 1);

  constructor(epoch: number) {
    this.#epoch = epoch;
  }

  get freeCount(): number {
    return this.#freeCount;
  }
  get pendingCount(): number {
    return this.#pendingCount;
  }

  isFree(id: number): boolean {
    return (this.#bits[id >>> 5]! & (1 << (id & 31))) !== 0;
  }

  /** Marks pages as free at once, without a pending phase, as when the list is first built. */
  addFree(id: number, pages: number): void {
    this.#reserve(id + pages);
    for (let page = id; page < id + pages; page++) {
      assert(!this.isFree(page), "a page is freed once");
      this.#bits[page >>> 5]! |= 1 << (page & 31);
    }
    this.#freeCount += pages;
    if (id < this.#lowest) this.#lowest = id;
  }

  /**
   * Begins a transaction. Pending pages that no reader can see become free. `readers` has the
   * transaction IDs that open readers see.
   */
  begin(readers: readonly number[]): void {
    this.#taken = [];
    this.#run = { next: 0, end: 0 };
    this.#hasRuns = true;
    this.#lowest = 0;
    this.#avoided = undefined;
    this.#runHints.fill(0);
    for (const batch of this.#pending) {
      if (batch.checkedAt !== this.#readersEnded) this.#releaseFrom(batch, readers);
    }
    this.#pending = this.#pending.filter((batch) => batch.runs.length > 0);
  }

  #releaseFrom(batch: PendingPages, readers: readonly number[]): void {
    batch.checkedAt = this.#readersEnded;
    const kept: number[] = [];
    for (let at = 0; at < batch.runs.length; at += 2) {
      const id = batch.runs[at]!;
      const pages = batch.runs[at + 1]!;
      const from = this.allocatedBy(id);
      if (readers.some((reader) => reader >= from && reader < batch.txid)) {
        kept.push(id, pages);
      } else {
        this.addFree(id, pages);
        this.#pendingCount -= pages;
      }
    }
    batch.runs = kept;
  }

  /** Records a closed reader. The next transaction can release the pages that only it could see. */
  readerEnded(): void {
    this.#readersEnded++;
  }

  /** Records that transaction `txid` removed these pages from the tree. They become pending. */
  free(id: number, pages: number, txid: number): void {
    assert(id >= 2, "meta pages are never freed", id);
    let batch = this.#pending.at(-1);
    if (batch === undefined || batch.txid !== txid) {
      batch = { txid, runs: [], checkedAt: -1 };
      this.#pending.push(batch);
    }
    batch.runs.push(id, pages);
    this.#pendingCount += pages;
  }

  /** Allocates `pages` adjacent pages for transaction `txid`; -1 when there are none. */
  allocate(pages: number, txid: number): number {
    const id = pages === 1 ? this.#takeOne() : this.#takeRun(pages);
    if (id === undefined) return -1;
    for (let page = id; page < id + pages; page++) this.#bits[page >>> 5]! &= ~(1 << (page & 31));
    this.#freeCount -= pages;
    this.noteAllocated(id, pages, txid);
    this.#taken.push(id, pages);
    return id;
  }

  /** Records the allocating transaction, also for pages from above the high-water mark. */
  noteAllocated(id: number, pages: number, txid: number): void {
    this.#reserve(id + pages);
    this.#allocatedAt.fill(txid - this.#epoch, id, id + pages);
  }

  /** The transaction that last allocated the page, or 0 if that was before the list was built. */
  allocatedBy(id: number): number {
    const since = this.#allocatedAt[id] ?? 0;
    return since === 0 ? 0 : since + this.#epoch;
  }

  /** Prefers long runs, which allow sequential writes. Otherwise takes the lowest free page. */
  #takeOne(): number | undefined {
    if (this.#freeCount === 0) return undefined;
    const run = this.#run;
    if (run.next < run.end && this.isFree(run.next)) return run.next++;
    if (this.#hasRuns && this.#freeCount >= runPagesMin) {
      const found = this.#findRun(runPagesMin, run.end);
      if (found !== undefined) {
        this.#run = { next: found.next + 1, end: found.end };
        return found.next;
      }
    }
    this.#hasRuns = false;
    const lowest = this.#nextAllowed(this.#lowest);
    this.#lowest = lowest;
    return lowest < this.#limit ? lowest : undefined;
  }

  /** Within a transaction no page becomes free, so a search resumes where the last one ended. */
  #takeRun(pages: number): number | undefined {
    const size = Math.min(pages, runHintsMax);
    const found = this.#findRun(pages, this.#runHints[size]!);
    if (pages <= runHintsMax) this.#runHints[size] = found?.next ?? this.#limit;
    return found?.next;
  }

  /** Makes this transaction allocate the lowest free pages outside `avoided`, as defragmentation needs. */
  preferLowest(avoided?: PageRange): void {
    this.#hasRuns = false;
    this.#avoided = avoided;
  }

  get #limit(): number {
    return this.#bits.length * 32;
  }

  #findRun(pages: number, from: number): { next: number; end: number } | undefined {
    if (this.#freeCount < pages) return undefined;
    const avoidedFrom = this.#avoided?.from ?? 0;
    let start = this.#nextAllowed(from);
    while (start < this.#limit) {
      const end = Math.min(this.nextUsed(start), start < avoidedFrom ? avoidedFrom : Infinity);
      if (end - start >= pages) return { next: start, end };
      start = this.#nextAllowed(end);
    }
    return undefined;
  }

  #nextAllowed(from: number): number {
    const id = this.#nextFree(from);
    const avoided = this.#avoided;
    const isAvoided = avoided !== undefined && id >= avoided.from && id < avoided.to;
    return isAvoided ? this.#nextFree(avoided.to) : id;
  }

  /** How many nodes of `pages` adjacent pages fit into the free runs. */
  countFitting(pages: number): number {
    let count = 0;
    for (let start = this.#nextFree(0); start < this.#limit;) {
      const end = this.nextUsed(start);
      count += Math.floor((end - start) / pages);
      start = this.#nextFree(end);
    }
    return count;
  }

  /** The lowest free page apart from the first `skipped` ones, or Infinity if there is none. */
  freeAfter(skipped: number): number {
    if (skipped >= this.#freeCount) return Infinity;
    let id = this.#nextFree(0);
    for (let count = 0; count < skipped; count++) id = this.#nextFree(id + 1);
    return id;
  }

  #nextFree(from: number): number {
    let word = from >>> 5;
    if (word >= this.#bits.length) return this.#limit;
    let bits = this.#bits[word]! & (-1 << (from & 31));
    while (bits === 0) {
      if (++word >= this.#bits.length) return this.#limit;
      bits = this.#bits[word]!;
    }
    return word * 32 + (31 - Math.clz32(bits & -bits));
  }

  /** The first page from `from` on that is not free. */
  nextUsed(from: number): number {
    if (from >= this.#limit) return from;
    let word = from >>> 5;
    let bits = ~this.#bits[word]! & (-1 << (from & 31));
    while (bits === 0) {
      if (++word >= this.#bits.length) return this.#limit;
      bits = ~this.#bits[word]!;
    }
    return word * 32 + (31 - Math.clz32(bits & -bits));
  }

  /** Undoes the allocations and frees of the aborted transaction `txid`. */
  rollBack(txid: number): void {
    const last = this.#pending.at(-1);
    if (last !== undefined && last.txid === txid) {
      this.#pending.pop();
      for (let at = 1; at < last.runs.length; at += 2) this.#pendingCount -= last.runs[at]!;
    }
    for (let at = 0; at < this.#taken.length; at += 2) {
      this.addFree(this.#taken[at]!, this.#taken[at + 1]!);
    }
    this.#taken = [];
  }

  /**
   * Removes the free pages just below `highWater`, down to `floor`, and returns the new high-water
   * mark.
   */
  trimBelow(highWater: number, floor: number): number {
    let mark = highWater;
    while (mark > floor && this.isFree(mark - 1)) {
      mark--;
      this.#bits[mark >>> 5]! &= ~(1 << (mark & 31));
      this.#freeCount--;
    }
    return mark;
  }

  /** Every free or pending page once, for the check of the whole file. */
  forEach(visit: (id: number) => void): void {
    for (let id = this.#nextFree(0); id < this.#limit; id = this.#nextFree(id + 1)) visit(id);
    for (const { runs } of this.#pending) {
      for (let at = 0; at < runs.length; at += 2) {
        for (let page = 0; page < runs[at + 1]!; page++) visit(runs[at]! + page);
      }
    }
  }

  #reserve(limit: number): void {
    if (limit > this.#limit) {
      const bits = new Uint32Array(Math.max(2 * this.#bits.length, (limit >>> 5) + 1));
      bits.set(this.#bits);
      this.#bits = bits;
    }
    if (limit > this.#allocatedAt.length) {
      const allocatedAt = new Uint32Array(Math.max(2 * this.#allocatedAt.length, limit));
      allocatedAt.set(this.#allocatedAt);
      this.#allocatedAt = allocatedAt;
    }
  }
}
