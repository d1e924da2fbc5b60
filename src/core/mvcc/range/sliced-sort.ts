import { assert, type Job } from "../../../base/index.ts";
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import { ReadAttempts, type WantedRecords } from "../cold-reads.ts";
import { type PinnedRange, pinnedRange } from "../compaction/pins.ts";
import { ByteWriter } from "../record/byte-writer.ts";
import { PiecedWriter, pieceBytes } from "../record/pieced-writer.ts";
import { type Moment, rangeEndOf } from "../key.ts";
import type { Store } from "../store.ts";
import { visitRecordsOf } from "./range-records.ts";
import { type GatheredItems, rangeEndBytes, writeRangeEnd } from "./range-writer.ts";
import { ItemList, listedItemBytes } from "./item-list.ts";
import { RunMerger } from "./run-merger.ts";
import { type RangeItem, sortItems } from "./sorted-range.ts";
import { isSorted, sortedItemsMax } from "./range-options.ts";

/** Limits of one sorting or merging step of a few milliseconds. */
const runItemsMax = 4096;
const lookedAtMax = 32_768;
const mergedItemsMax = 4096;
const stepBytesMax = 1024 * 1024;
/** The time is checked after this many items. */
const timedItems = 128;
/** Items taken from the merger before they are written, so that their records can be loaded together. */
const aheadItems = 128;
/** Approximate size of one item. */
const itemBytes = 1024;

/**
 * A sort with a limit is pruned to that limit when it holds twice the limit plus this many items.
 */
const surplusItemsMax = 8192;

/**
 * A sort by value keeps a copy of each short record, and of the first bytes of other values, because
 * finding a record again costs more than all else that is done with it. The items share these bytes equally.
 */
const copiesBytes = 16 * 1024 * 1024;
const copyBytesRange = { min: 16, max: 512 };

/** About the most items that a sort of `count` keys holds in its runs. */
const heldItems = ({ limit }: RangeRequest, count: number): number =>
  limit > 0 ? Math.min(count, 2 * limit + surplusItemsMax) : count;

function copyBytesMax(request: RangeRequest, count: number): number {
  if (request.sortTarget !== SortTarget.VALUE) return 0;
  const share = Math.floor(copiesBytes / heldItems(request, count));
  return Math.max(copyBytesRange.min, Math.min(share, copyBytesRange.max));
}

/**
 * A large range that is not in key order, read in steps like `SlicedRange`. Runs of a few thousand
 * keys are sorted one by one, then merged into the response.
 */
export class SlicedSort {
  readonly body = new PiecedWriter();
  readonly headerRevision: number;
  readonly ranges: readonly PinnedRange[];
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #end: Uint8Array | undefined;
  readonly #moment: Moment;
  readonly #count: number;
  readonly #copyBytesMax: number;
  readonly #merger: RunMerger;
  readonly #attempts = new ReadAttempts();
  /** The next items to be written, last first. */
  #ahead: RangeItem[] = [];
  #hasLongValues = false;
  #gathered = 0;
  #written = 0;

  /**
   * Estimates the memory that sorting takes, in addition to the response. It is 0 for a range in
   * key order.
   */
  static bytesNeeded(store: Store, request: RangeRequest): number {
    const end = rangeEndOf(request.rangeEnd);
    if (end === "single" || !isSorted(request) || request.countOnly) return 0;
    const count = store.ranges.count(request.key, end, store.currentRevision);
    const held = heldItems(request, count);
    const runItemBytes = listedItemBytes(copyBytesMax(request, count));
    // Items are listed in their runs, and again by pruning or in the deferred pieces.
    const prunedBytes = held < count ? request.limit * runItemBytes : 0;
    return held * (runItemBytes + listedItemBytes()) + prunedBytes;
  }

  /**
   * Use `SlicedRange.of` to create one, which counts the keys. The sort takes ownership of
   * `request`.
   */
  constructor(store: Store, request: RangeRequest, found: { moment: Moment; count: number }) {
    this.#store = store;
    this.headerRevision = store.readRevision;
    this.#request = request;
    const end = rangeEndOf(request.rangeEnd);
    assert(end !== "single", "one key needs no order");
    this.#end = end;
    this.#moment = found.moment;
    this.#count = found.count;
    this.#copyBytesMax = copyBytesMax(request, found.count);
    this.#merger = new RunMerger(request, (item) => store.ranges.valueAt(item));
    this.ranges = [pinnedRange(request, found.moment)];
  }

  /** The number of keys in the body. */
  get written(): number {
    return this.#written;
  }

  /** Sorts one run in each step, and then merges the runs. A step of merging also ends at `isSliceOver`. */
  *reading(isSliceOver?: () => boolean): Job {
    const { key, limit } = this.#request;
    for (let from: Uint8Array | undefined = key; from !== undefined;) {
      from = this.#gather(from);
      do yield;
      while (!this.#updateMerger());
      if (limit > 0 && this.#merger.size > 2 * limit + surplusItemsMax) {
        yield* this.#prune(isSliceOver);
      }
    }
    while (!this.#merge(isSliceOver)) yield;
    this.#merger.clear();
    const more = this.#gathered > this.#written;
    writeRangeEnd(this.body.writerFor(rangeEndBytes), more, this.#count);
  }

  /**
   * Sorts the run of keys that begins at `from`. Returns where the next run begins, which is the same key
   * after a cold record, and undefined after the last run.
   */
  #gather(from: Uint8Array): Uint8Array | undefined {
    const request = this.#request;
    const wanted = sortedItemsMax(request) - this.#gathered;
    const range = { from, end: this.#end, ...this.#moment };
    const most = { keys: lookedAtMax, items: Math.min(runItemsMax, wanted), bytes: stepBytesMax };
    let gathered: GatheredItems | undefined;
    const read = (): void => {
      gathered = this.#store.ranges.gather(request, range, { ...most, isCutSorted: true });
    };
    this.#attempts.run(this.#store, read, ({ add }) =>
      visitRecordsOf(this.#store, { ...request, key: from }, add, this.#moment),
    );
    if (gathered === undefined) return from;
    const { items, found, next } = gathered;
    sortItems(items, request.sortTarget, request.sortOrder === SortOrder.DESCEND);
    this.#gathered += found;
    this.#hasLongValues ||= items.some(({ valueLength }) => valueLength > copyBytesRange.max);
    const { limit } = request;
    this.#merger.add(ItemList.of(limit > 0 ? items.slice(0, limit) : items, this.#copyBytesMax));
    return found === wanted ? undefined : next;
  }

  /** Writes one piece of the response, and returns true if it was the last. */
  #merge(isSliceOver: (() => boolean) | undefined): boolean {
    const writer = new ByteWriter(Math.min(pieceBytes, itemBytes * this.#merger.size));
    const items: RangeItem[] = [];
    let isRead = false;
    for (let left = mergedItemsMax; left > 0 && !isRead; left--) {
      if (writer.length >= pieceBytes) break;
      if (this.#ahead.length === 0 && !this.#takeAhead(isSliceOver)) break;
      const item = this.#ahead.at(-1);
      if (item === undefined) isRead = true;
      else {
        if (!this.#write(item, writer)) break;
        this.#ahead.pop();
        this.#written++;
        items.push(item);
      }
      if (this.#isTimed(this.#written) && isSliceOver?.() === true) break;
    }
    this.#addDeferred(ItemList.of(items), fitted(writer));
    return isRead;
  }

  /** Moves the first `limit` items into one run, and drops the others. */
  *#prune(isSliceOver: (() => boolean) | undefined): Job {
    const { limit } = this.#request;
    const kept = new ItemList(limit, this.#copyBytesMax);
    while (kept.length < limit) {
      while (!this.#updateMerger()) yield;
      kept.push(this.#merger.take());
      const isOver = this.#isTimed(kept.length) && isSliceOver?.() === true;
      if (isOver || kept.length % mergedItemsMax === 0) yield;
    }
    this.#merger.clear();
    this.#merger.add(kept);
    this.#merger.update();
    yield;
  }

  /** Long equal values take long to compare, so a sort of long values checks the time after each. */
  #isTimed(count: number): boolean {
    return count % timedItems === 0 || this.#hasLongValues;
  }

  /**
   * Fills `#ahead`, which stays empty once all items are written. Returns false if it could take
   * nothing, because a value must first be loaded.
   */
  #takeAhead(isSliceOver: (() => boolean) | undefined): boolean {
    const { limit } = this.#request;
    const left = Math.min(this.#merger.size, limit > 0 ? limit - this.#written : Infinity);
    const items: RangeItem[] = [];
    while (items.length < Math.min(left, aheadItems) && this.#updateMerger()) {
      items.push(this.#merger.take());
      if (this.#isTimed(items.length) && isSliceOver?.() === true) break;
    }
    this.#ahead = items.toReversed();
    return items.length > 0 || left === 0;
  }

  /** Returns false if a value is cold. */
  #updateMerger(): boolean {
    return this.#attempts.run(this.#store, this.#update, wantNothing);
  }

  readonly #update = (): void => this.#merger.update();

  /** Returns false, with nothing written, if the record is cold. */
  #write(item: RangeItem, writer: ByteWriter): boolean {
    const write = (): void => this.#store.ranges.writeItem(this.#request, item, writer);
    return this.#attempts.run(this.#store, write, this.#wantAhead);
  }

  readonly #wantAhead = ({ add }: WantedRecords): void => {
    for (const { main, sub } of this.#ahead.toReversed()) add(main, sub);
  };

  /** Adds a piece that can be read again when it is sent. */
  #addDeferred(items: ItemList, written: ByteWriter): void {
    const write = (writer: ByteWriter): void => {
      assert(this.#store.isPinned, "history is kept until it has been sent");
      for (let at = 0; at < items.length; at++) {
        this.#store.ranges.writeItem(this.#request, items.at(at), writer);
      }
    };
    const want = ({ add }: WantedRecords): void => {
      for (let at = 0; at < items.length && add(items.at(at).main, items.at(at).sub);) at++;
    };
    this.body.addDeferred(written, { write, want });
  }
}

const wantNothing = (): void => {};

/** A step that ran out of time has filled little of its buffer, which the next step can then reuse. */
function fitted(writer: ByteWriter): ByteWriter {
  if (2 * writer.length >= writer.buffer.length) return writer;
  const small = new ByteWriter(writer.length);
  small.bytes(writer.buffer, writer.start, writer.at);
  writer.release();
  return small;
}
