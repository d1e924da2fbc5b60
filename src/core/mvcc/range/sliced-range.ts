import { type Job, keyAfter, ownBytes } from "../../../base/index.ts";
import { makeRangeRequest, type RangeRequest } from "../../proto/index.ts";
import { ReadAttempts, type WantedRecords } from "../cold-reads.ts";
import { type PinnedRange, pinnedRange } from "../compaction/pins.ts";
import { ByteWriter } from "../record/byte-writer.ts";
import { PiecedWriter, pieceBytes } from "../record/pieced-writer.ts";
import { type Moment, rangeEndOf } from "../key.ts";
import type { Store } from "../store.ts";
import { sourceOf, visitRecordsOf } from "./range-records.ts";
import { rangeEndBytes, type RangeOutcome, writeRangeEnd } from "./range-writer.ts";
import { SlicedSort } from "./sliced-sort.ts";
import { isSorted, visitedKeysMax } from "./range-options.ts";

/** A range with at most this many keys is read at once. */
const slicedFromKeys = 512;
/** Limits of one step of 1 to 2 ms. */
const stepKeysMax = 4096;
const stepBytesMax = 1024 * 1024;
/** The time is checked after this many keys. Code that V8 has not compiled yet is much slower. */
const partKeysMax = 1024;
/** The keys in the first step, before their size is known. */
const firstKeys = 256;

/**
 * A large range, read in steps between which the store may change, but with the same result as if
 * it had been read at once, because all steps read one revision. The caller must pin `ranges`
 * before a compaction takes another step, and until the body has been sent, because the body may
 * read its pieces again.
 */
export class SlicedRange {
  /** The response's body. It is complete when `reading` has finished. */
  readonly body = new PiecedWriter();
  /** For the header: the store's revision when the range began. */
  readonly headerRevision: number;
  readonly ranges: readonly PinnedRange[];
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #moment: Moment;
  readonly #count: number;
  readonly #attempts = new ReadAttempts();
  #left: number;
  #written = 0;
  #isRead = false;

  /**
   * Whether a range has too many keys to be read at once.
   * @throws futureRev, compacted
   */
  static isNeeded(store: Store, request: RangeRequest): boolean {
    const end = rangeEndOf(request.rangeEnd);
    if (end === "single" || visitedKeysMax(request) <= slicedFromKeys) return false;
    const at = store.revisionToRead(request.revision);
    return store.ranges.count(request.key, end, at) > slicedFromKeys;
  }

  /** @throws futureRev, compacted */
  static of(store: Store, request: RangeRequest): SlicedRange | SlicedSort {
    return SlicedRange.plan(store, request)();
  }

  /**
   * Captures the state that a range will read, for a read that begins later. The caller must pin
   * that state until then.
   * @throws futureRev, compacted
   */
  static plan(store: Store, request: RangeRequest): () => SlicedRange | SlicedSort {
    const moment = store.momentToRead(request.revision);
    const own = makeRangeRequest({
      ...request,
      key: ownBytes(request.key),
      rangeEnd: ownBytes(request.rangeEnd),
    });
    const countKeys = (): number =>
      store.ranges.count(own.key, rangeEndOf(own.rangeEnd), moment.at);
    // Counting at the current revision is fast. An older revision needs a scan, so that is
    // postponed.
    const count = moment.at < store.currentRevision ? undefined : countKeys();
    const needsSort = isSorted(request) && request.rangeEnd.length > 0 && !request.countOnly;
    return () =>
      new (needsSort ? SlicedSort : SlicedRange)(store, own, {
        moment,
        count: count ?? countKeys(),
      });
  }

  /** Use `of` to create one. The range takes ownership of `request`. */
  constructor(store: Store, request: RangeRequest, found: { moment: Moment; count: number }) {
    this.#store = store;
    this.headerRevision = store.readRevision;
    this.#request = request;
    this.#moment = found.moment;
    this.#count = found.count;
    this.#left = request.limit > 0 ? request.limit : Infinity;
    this.ranges = [pinnedRange(request, found.moment)];
  }

  /** The number of keys in the body. */
  get written(): number {
    return this.#written;
  }

  /** Each step reads until a limit, a cold record or `isSliceOver`. */
  *reading(isSliceOver?: () => boolean): Job {
    for (this.#step(isSliceOver); !this.#isRead; this.#step(isSliceOver)) yield;
  }

  #step(isSliceOver: (() => boolean) | undefined): void {
    let keysLeft = stepKeysMax;
    let bytesLeft = stepBytesMax;
    while (!this.#isRead && keysLeft > 0 && bytesLeft > 0) {
      const before = this.body.length;
      const keys = this.#readSome(Math.min(keysLeft, partKeysMax), Math.min(bytesLeft, pieceBytes));
      if (keys === undefined || isSliceOver?.() === true) return;
      keysLeft -= keys;
      bytesLeft -= this.body.length - before;
    }
  }

  /** Reads up to either limit, and returns the number of keys; undefined if a record is cold. */
  #readSome(keysMax: number, bytesMax: number): number | undefined {
    const { body } = this;
    const request = this.#request;
    const limit = Math.min(keysMax, this.#keysIn(bytesMax), this.#left);
    const writer = new ByteWriter(this.#bytesOf(limit));
    request.limit = limit;
    const outcome = this.#write(writer, bytesMax);
    if (outcome === undefined) {
      writer.release();
      return undefined;
    }
    const { written, more, lastKey } = outcome;
    const nextKey = more ? keyAfter(lastKey) : lastKey;
    const part = makeRangeRequest({ ...request, limit: written });
    body.addDeferred(writer, sourceOf(this.#store, part, this.#moment));
    this.#written += written;
    this.#left -= written;
    request.key = nextKey;
    if (!more || this.#left === 0) {
      writeRangeEnd(body.writerFor(rangeEndBytes), more, this.#count);
      this.#isRead = true;
    }
    return written;
  }

  /** Returns undefined if a record is cold. */
  #write(writer: ByteWriter, bytesMax: number): RangeOutcome | undefined {
    const [store, request, moment] = [this.#store, this.#request, this.#moment];
    let outcome: RangeOutcome | undefined;
    const read = (): void => {
      outcome = store.ranges.write(request, writer, true, moment, bytesMax);
    };
    const want = ({ add }: WantedRecords): void =>
      visitRecordsOf(store, { ...request, limit: this.#left }, add, moment);
    this.#attempts.run(store, read, want);
    return outcome;
  }

  // Estimate the size of the remaining keys from those read so far.

  #keysIn(bytes: number): number {
    if (this.#written === 0) return firstKeys;
    return Math.max(1, Math.floor((bytes * this.#written) / this.body.length));
  }

  #bytesOf(keys: number): number {
    if (this.#written === 0) return 0;
    const most = Math.min(keys, this.#count - this.#written);
    return Math.ceil((most * this.body.length * 1.05) / this.#written) + 64;
  }
}
