import {
  ByteWriter,
  PiecedWriter,
  SlicedRange,
  type SlicedSort,
  type Store,
} from "../mvcc/index.ts";
import type { RangeRequest, TxnRequest } from "../proto/index.ts";
import { chosenRanges, rangeHeadBytes, writeRangeHead, writeSucceeded } from "./txn.ts";
import { isReadOnlyTxn } from "./txn-kind.ts";

/** Bytes read in one step of 1 to 2 ms. */
const stepBytesMax = 1024 * 1024;
const stepRangesMax = 256;

/** A range of few keys, read in one step, but when its turn has come. */
class ShortRange {
  readonly body = new PiecedWriter();
  counts: readonly number[] = [];
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #at: number;

  constructor(store: Store, request: RangeRequest) {
    this.#store = store;
    this.#request = request;
    this.#at = store.revisionToRead(request.revision);
  }

  step(): boolean {
    const { ranges } = this.#store;
    const isHeld = !this.body.isFull;
    const writer = isHeld ? this.body.room(256) : new ByteWriter(256);
    const write = (to: ByteWriter): number =>
      ranges.write(this.#request, to, false, this.#at).written;
    this.counts = [write(writer)];
    if (isHeld) return true;
    this.body.addLate({ length: writer.length, write });
    writer.release();
    return true;
  }

  close(): void {}
}

type Part = SlicedRange | SlicedSort | ShortRange;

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
  readonly #ranges: readonly Part[];
  #read = 0;
  #heldBytes = 0;
  #isClosed = false;

  /**
   * Undefined when it writes, or when all its ranges are small or cannot be sliced. `keysMax`: a range
   * of no more keys is small; 0 when they are known to be long.
   * @throws futureRev, compacted
   */
  static of(store: Store, request: TxnRequest, keysMax?: number): SlicedTxn | undefined {
    if (!isReadOnlyTxn(request)) return undefined;
    const { succeeded, ranges } = chosenRanges(store, request);
    const large = ranges.map((range) => SlicedRange.of(store, range, keysMax));
    if (keysMax !== 0 && large.every((range) => range === undefined)) return undefined;
    const parts = large.map((range, at) => range ?? new ShortRange(store, ranges[at]!));
    return new SlicedTxn(store, succeeded, parts);
  }

  /** Made by `of`. */
  constructor(store: Store, succeeded: boolean, ranges: readonly Part[]) {
    this.#store = store;
    this.headerRevision = store.readRevision;
    this.#ranges = ranges;
    writeSucceeded(this.body.room(rangeHeadBytes), succeeded);
    store.pin();
  }

  /** Keys written, range by range. */
  get counts(): readonly number[] {
    return this.#ranges.flatMap(({ counts }) => counts);
  }

  /** Reads on, until a limit is reached or `isLate` says so. Returns true when the answer is whole. */
  step(isLate?: () => boolean): boolean {
    if (this.#isClosed) return true;
    const ranges = this.#ranges;
    let bytesLeft = stepBytesMax;
    for (let left = stepRangesMax; left > 0 && bytesLeft > 0; left--) {
      if (this.#read === ranges.length) {
        this.#join();
        return true;
      }
      const range = ranges[this.#read]!;
      const { body } = range;
      body.heldBytesMax = Math.max(0, this.body.heldBytesMax - this.#heldBytes);
      const before = body.length;
      if (range.step(isLate)) {
        this.#read++;
        this.#heldBytes += body.heldBytes;
      } else if (!(range instanceof ShortRange)) return false;
      bytesLeft -= body.length - before;
    }
    return false;
  }

  /** Gives it up, or what is left of it when it is sent; compaction may delete again. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const range of this.#ranges) range.close();
    this.#store.unpin();
  }

  #join(): void {
    for (const { body } of this.#ranges) {
      writeRangeHead(this.body.room(rangeHeadBytes), this.headerRevision, body.length);
      this.body.append(body);
    }
    // A fully buffered answer no longer needs the store.
    if (this.body.isHeld) this.close();
  }
}
