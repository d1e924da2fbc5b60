import { compareBytes, MinHeap, ownBytes } from "../../../base/index.ts";
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import type { ItemList } from "./item-list.ts";
import { compareItems, type RangeItem } from "./sorted-range.ts";

/**
 * How many leading bytes of each run's next value are kept. If two values agree in those, they are
 * read again to be compared.
 */
const valueHeadBytes = 256;

/** Sorted items, of which those before `at` are taken. */
interface Run {
  readonly items: ItemList;
  /** Runs are added in key order, which decides ties. */
  readonly number: number;
  readonly valueHead: Uint8Array | undefined;
  at: number;
  next: RangeItem;
}

/**
 * Merges sorted runs with a heap. Even in a sort by value, it keeps only the first bytes of each
 * run's next value.
 */
export class RunMerger {
  /** Items that are not taken yet. */
  size = 0;
  readonly #heap: MinHeap<Run>;
  readonly #isByValue: boolean;
  readonly #valueOf: (item: RangeItem) => Uint8Array;
  #runs = 0;

  /** `valueOf` returns a view that is valid until its next call. */
  constructor({ sortTarget, sortOrder }: RangeRequest, valueOf: (item: RangeItem) => Uint8Array) {
    this.#isByValue = sortTarget === SortTarget.VALUE;
    this.#valueOf = valueOf;
    const descending = sortOrder === SortOrder.DESCEND;
    const compare = compareItems(sortTarget, descending);
    this.#heap = new MinHeap((a, b) => {
      // Only descending keys need a sort, and each run holds higher keys than the one before.
      if (sortTarget === SortTarget.KEY) return a.number > b.number;
      let order = compare(a.next, b.next);
      if (order === 0 && a.next.end === valueHeadBytes) {
        order = compareBytes(ownBytes(valueOf(a.next)), valueOf(b.next)) * (descending ? -1 : 1);
      }
      return order < 0 || (order === 0 && a.number < b.number);
    });
  }

  add(items: ItemList): void {
    if (items.length === 0) return;
    this.size += items.length;
    const valueHead = this.#isByValue ? new Uint8Array(valueHeadBytes) : undefined;
    this.#push({ items, number: this.#runs++, valueHead, at: 0, next: items.at(0) });
  }

  /** Reads the value that `take` will need, so that a cold record is noticed before anything changes. */
  readNextValue(): void {
    const run = this.#isByValue ? this.#heap.peek() : undefined;
    if (run !== undefined && run.at + 1 < run.items.length) this.#valueOf(run.items.at(run.at + 1));
  }

  /** Removes and returns the next item in sort order. */
  take(): RangeItem | undefined {
    const run = this.#heap.pop();
    if (run === undefined) return undefined;
    const item = run.next;
    this.size--;
    if (++run.at < run.items.length) {
      run.next = run.items.at(run.at);
      this.#push(run);
    }
    return item;
  }

  clear(): void {
    this.#heap.keep(() => false);
    this.size = 0;
  }

  #push(run: Run): void {
    if (run.valueHead !== undefined) {
      const head = this.#valueOf(run.next).subarray(0, valueHeadBytes);
      run.valueHead.set(head);
      run.next.values = run.valueHead;
      run.next.end = head.length;
    }
    this.#heap.push(run);
  }
}
