import { emptyBytes } from "../../../base/index.ts";
import type { RangeItem } from "./sorted-range.ts";

const numbersPerItem = 5;
/** Memory of one item in a list. */
export const listedItemBytes = numbersPerItem * Float64Array.BYTES_PER_ELEMENT;

/** Keys of a sort without their values, packed outside the JavaScript heap. */
export class ItemList {
  readonly #numbers: Float64Array;
  length = 0;

  constructor(capacity: number) {
    this.#numbers = new Float64Array(capacity * numbersPerItem);
  }

  static of(items: readonly RangeItem[]): ItemList {
    const list = new ItemList(items.length);
    for (const item of items) list.push(item);
    return list;
  }

  push(item: RangeItem): void {
    const numbers = this.#numbers;
    const at = this.length++ * numbersPerItem;
    numbers[at] = item.entry;
    numbers[at + 1] = item.main;
    numbers[at + 2] = item.sub;
    numbers[at + 3] = item.createRevision;
    numbers[at + 4] = item.version;
  }

  at(index: number): RangeItem {
    const numbers = this.#numbers;
    const at = index * numbersPerItem;
    return {
      entry: numbers[at]!,
      main: numbers[at + 1]!,
      sub: numbers[at + 2]!,
      createRevision: numbers[at + 3]!,
      version: numbers[at + 4]!,
      values: emptyBytes,
      start: 0,
      end: 0,
    };
  }
}
