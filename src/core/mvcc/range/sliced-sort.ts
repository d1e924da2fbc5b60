import { assert, MinHeap } from "../../../base/index.ts";
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import { ByteWriter } from "../record/byte-writer.ts";
import { PiecedWriter } from "../record/pieced-writer.ts";
import { rangeEndOf } from "../key.ts";
import type { Moment } from "../revision.ts";
import type { Store } from "../store.ts";
import { rangeEndBytes, writeRangeEnd } from "./range-writer.ts";
import { compareItems, type RangeItem, sortItems } from "./sorted-range.ts";
import { sortedItemsMax } from "./range-options.ts";

/** Limits of one sorting or merging step of a few milliseconds. */
const runItemsMax = 4096;
const lookedAtMax = 32_768;
const mergedItemsMax = 4096;
const stepBytesMax = 1024 * 1024;
/** The time is checked after so many. Long equal values take long to compare. */
const timedItems = 128;
/** Approximate size of one item. */
const itemBytes = 1024;

/** Items in order, of which some are written already. */
interface Run {
  readonly items: readonly RangeItem[];
  /** The run's position, which follows key order. */
  readonly place: number;
  at: number;
}

/**
 * A large range in another order than by key, read in steps as `SlicedRange` reads one in key order:
 * runs of some thousand keys are gathered and sorted one by one, then merged into the answer.
 */
export class SlicedSort {
  readonly body = new PiecedWriter();
  readonly headerRevision: number;
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #end: Uint8Array | undefined;
  readonly #moment: Moment;
  readonly #count: number;
  readonly #merging: MinHeap<Run>;
  #next: Uint8Array | undefined;
  #runs = 0;
  #gathered = 0;
  #written = 0;
  #isRead = false;
  #isClosed = false;

  /** Made by `SlicedRange.of`, which has counted the keys; `request` is its own. */
  constructor(store: Store, request: RangeRequest, found: { moment: Moment; count: number }) {
    this.#store = store;
    this.headerRevision = store.readRevision;
    this.#request = request;
    const end = rangeEndOf(request.rangeEnd);
    assert(end !== "single", "one key needs no order");
    this.#end = end;
    this.#moment = found.moment;
    this.#count = found.count;
    this.#next = this.#request.key;
    const descending = request.sortOrder === SortOrder.DESCEND;
    const compare = compareItems(request.sortTarget, descending);
    const isReversed = request.sortTarget === SortTarget.KEY;
    this.#merging = new MinHeap((a, b) => {
      const order = isReversed ? b.place - a.place : compare(a.items[a.at]!, b.items[b.at]!);
      return order < 0 || (order === 0 && a.place < b.place);
    });
    store.pin();
  }

  /** Keys written, of this one range. */
  get counts(): readonly number[] {
    return [this.#written];
  }

  /** Reads on; true when the answer is whole. Merging ends early when `isLate` says so. */
  step(isLate?: () => boolean): boolean {
    if (this.#isRead || this.#isClosed) return true;
    if (this.#next !== undefined) this.#gather(this.#next);
    else this.#merge(isLate);
    return this.#isRead;
  }

  /** Gives it up, or what is left of it when it is sent; compaction may delete again. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#store.unpin();
  }

  /** Sorts the next run of keys, the first of which is `from` or behind it. */
  #gather(from: Uint8Array): void {
    const request = this.#request;
    const wanted = sortedItemsMax(request) - this.#gathered;
    const { items, found, next } = this.#store.ranges.gather(
      request,
      { from, end: this.#end, ...this.#moment },
      {
        keys: lookedAtMax,
        items: Math.min(runItemsMax, wanted),
        bytes: stepBytesMax,
        isCutSorted: true,
      },
    );
    sortItems(items, request.sortTarget, request.sortOrder === SortOrder.DESCEND);
    this.#gathered += found;
    if (items.length > 0) this.#merging.push({ items, place: this.#runs++, at: 0 });
    this.#next = found === wanted ? undefined : next;
  }

  #merge(isLate: (() => boolean) | undefined): void {
    const { body } = this;
    const late = !body.isFull ? undefined : new ByteWriter(stepBytesMax);
    const items: RangeItem[] = [];
    const bytesEnd = body.length + stepBytesMax;
    for (let left = mergedItemsMax; left > 0 && !this.#isRead; left--) {
      if (body.length + (late?.length ?? 0) >= bytesEnd) break;
      const item = this.#nextItem();
      if (item === undefined) this.#isRead = true;
      else {
        this.#store.ranges.writeItem(this.#request, item, late ?? body.room(itemBytes));
        this.#written++;
        if (late !== undefined) items.push(item);
      }
      if (this.#written % timedItems === 0 && isLate?.() === true) break;
    }
    if (late !== undefined) this.#addLate(items, late);
    if (this.#isRead) this.#finish();
  }

  #nextItem(): RangeItem | undefined {
    const { limit } = this.#request;
    const run = limit > 0 && this.#written === limit ? undefined : this.#merging.pop();
    if (run === undefined) return undefined;
    const item = run.items[run.at++]!;
    if (run.at < run.items.length) this.#merging.push(run);
    return item;
  }

  /** Only its length is needed until it is sent. */
  #addLate(items: readonly RangeItem[], first: ByteWriter): void {
    const write = (writer: ByteWriter): void => {
      assert(this.#store.isPinned, "history is kept until it has been sent");
      for (const item of items) this.#store.ranges.writeItem(this.#request, item, writer);
    };
    this.body.addLate({ length: first.length, write });
    first.release();
  }

  #finish(): void {
    const { body } = this;
    const more = this.#gathered > this.#written;
    writeRangeEnd(body.room(rangeEndBytes), more, this.#count);
    // A fully buffered answer no longer needs the store.
    if (body.isHeld) this.close();
  }
}
