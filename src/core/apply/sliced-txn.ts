import { PiecedWriter, SlicedRange, type SlicedSort, type Store } from "../mvcc/index.ts";
import type { TxnRequest } from "../proto/index.ts";
import { appendRange, chosenRanges, rangeHeadBytes, writeSucceeded } from "./txn.ts";

/** Bytes read in one step of 1 to 2 ms. */
const stepBytesMax = 1024 * 1024;
const stepRangesMax = 256;

/**
 * A read-only transaction with large ranges, read in steps between which the store may change, and
 * answered as if it had been read at once: every range is pinned to the revision of the first step.
 */
export class SlicedTxn {
  /** The answer's body, whole when `step` has returned true. */
  readonly body = new PiecedWriter();
  /** For the header: the store's revision when the transaction began. */
  readonly headerRevision: number;
  readonly #store: Store;
  readonly #plans: readonly (() => SlicedRange | SlicedSort)[];
  /** The ranges that have been started. */
  readonly #ranges: (SlicedRange | SlicedSort)[] = [];
  #read = 0;
  #isClosed = false;

  /** @throws futureRev, compacted */
  constructor(store: Store, request: TxnRequest) {
    const { succeeded, ranges } = chosenRanges(store, request);
    this.#store = store;
    this.headerRevision = store.readRevision;
    this.#plans = ranges.map((range) => SlicedRange.plan(store, range));
    writeSucceeded(this.body.writerFor(rangeHeadBytes), succeeded);
    store.pin();
  }

  /** Keys written, range by range. */
  get counts(): readonly number[] {
    return this.#ranges.flatMap(({ counts }) => counts);
  }

  /**
   * Continues reading until a limit, a cold record or `isLate`. Returns true when the answer is
   * complete.
   */
  step(isLate?: () => boolean): boolean {
    if (this.#isClosed) return true;
    let bytesLeft = stepBytesMax;
    for (let left = stepRangesMax; left > 0 && bytesLeft > 0; left--) {
      const begin = this.#plans[this.#read];
      if (begin === undefined) {
        // A fully buffered answer no longer needs the store.
        if (this.body.isHeld) this.close();
        return true;
      }
      const range = (this.#ranges[this.#read] ??= begin());
      const body = this.body.limit(range.body);
      const before = body.length;
      if (!range.step(isLate)) return false;
      this.#read++;
      bytesLeft -= body.length - before;
      appendRange(this.body, range, this.headerRevision);
      if (this.#read < this.#plans.length && isLate?.() === true) break;
    }
    return false;
  }

  /** Releases the transaction, whether or not it has finished, and lets compaction continue. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const range of this.#ranges) range.close();
    this.#store.unpin();
  }
}
