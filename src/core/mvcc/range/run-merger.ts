import { assert, compareBytes, ownBytes } from "../../../base/index.ts";
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import type { ItemList } from "./item-list.ts";
import { compareItems, Copies, type RangeItem } from "./sorted-range.ts";

/**
 * If the copies of two values are too short to compare them, this many leading bytes are read, and kept until
 * the item is taken. If the values agree in those too, they are read for each comparison.
 */
const valueHeadBytes = 1024;

/** Sorted items, of which those before `at` are taken. */
interface Run {
  readonly items: ItemList;
  /** Runs are added in key order, which decides ties. */
  readonly number: number;
  valueHead: Copies | undefined;
  at: number;
  next: RangeItem;
}

/**
 * Merges sorted runs with a tournament tree. Unlike a heap, the tree can be updated again after a comparison
 * was interrupted by a cold record.
 */
export class RunMerger {
  /** Items that are not taken yet. */
  size = 0;
  /**
   * The first level has the runs, or undefined for those that are used up. Each further level has the winner
   * of each pair in the level before it.
   */
  #levels: (Run | undefined)[][] = [[]];
  /** The number of the run that has changed since `update`. */
  #changed: number | undefined;
  readonly #isByKey: boolean;
  readonly #sign: number;
  readonly #compare: (a: RangeItem, b: RangeItem) => number;
  readonly #valueOf: (item: RangeItem) => Uint8Array;

  /** `valueOf` returns a view that is valid until its next call. */
  constructor({ sortTarget, sortOrder }: RangeRequest, valueOf: (item: RangeItem) => Uint8Array) {
    this.#isByKey = sortTarget === SortTarget.KEY;
    this.#sign = sortOrder === SortOrder.DESCEND ? -1 : 1;
    this.#compare = compareItems(sortTarget, sortOrder === SortOrder.DESCEND);
    this.#valueOf = valueOf;
  }

  add(items: ItemList): void {
    assert(this.#changed === undefined, "the tree is up to date");
    if (items.length === 0) return;
    this.size += items.length;
    const runs = this.#levels[0]!;
    this.#changed = runs.length;
    runs.push({ items, number: runs.length, valueHead: undefined, at: 0, next: items.at(0) });
  }

  /** Must be called after `add` and `take`. Only this method reads records. */
  update(): void {
    if (this.#changed === undefined) return;
    const levels = this.#levels;
    for (let depth = 0, at = this.#changed >> 1; levels[depth]!.length > 1; depth++, at >>= 1) {
      const level = levels[depth]!;
      const winner = this.#winner(level[2 * at], level[2 * at + 1]);
      (levels[depth + 1] ??= [])[at] = winner;
    }
    this.#changed = undefined;
  }

  /** Removes and returns the next item in sort order. There must be one. */
  take(): RangeItem {
    assert(this.#changed === undefined, "the tree is up to date");
    const run = this.#levels.at(-1)![0]!;
    const item = run.next;
    this.size--;
    if (++run.at < run.items.length) run.next = run.items.at(run.at);
    else this.#levels[0]![run.number] = undefined;
    this.#changed = run.number;
    return item;
  }

  clear(): void {
    this.#levels = [[]];
    this.#changed = undefined;
    this.size = 0;
  }

  #winner(lower: Run | undefined, higher: Run | undefined): Run | undefined {
    if (lower === undefined || higher === undefined) return lower ?? higher;
    // Only descending keys need a sort.
    if (this.#isByKey) return higher;
    const order = this.#compare(lower.next, higher.next);
    return (Number.isNaN(order) ? this.#compareStored(lower, higher) : order) > 0 ? higher : lower;
  }

  #compareStored(a: Run, b: Run): number {
    const order = this.#compare(this.#withHead(a), this.#withHead(b));
    if (!Number.isNaN(order)) return order;
    return this.#sign * compareBytes(ownBytes(this.#valueOf(a.next)), this.#valueOf(b.next));
  }

  /** Extends the copy of a run's next value, which is valid until that of the following one is extended. */
  #withHead(run: Run): RangeItem {
    const item = run.next;
    const length = Math.min(item.valueLength, valueHeadBytes);
    if (item.end - item.start >= length) return item;
    run.valueHead ??= new Copies(valueHeadBytes);
    run.valueHead.bytes.set(this.#valueOf(item).subarray(0, length));
    item.copies = run.valueHead;
    item.start = 0;
    item.end = length;
    return item;
  }
}
