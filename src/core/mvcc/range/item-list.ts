import { Copies, noCopies, type RangeItem } from "./sorted-range.ts";

const numbersPerItem = 5;
const offsetsPerItem = 5;
const noOffsets = new Uint32Array(0);

/** Memory of one item in a list that keeps up to `copyBytesMax` of it. */
export const listedItemBytes = (copyBytesMax = 0): number =>
  numbersPerItem * Float64Array.BYTES_PER_ELEMENT +
  (copyBytesMax > 0 ? offsetsPerItem * Uint32Array.BYTES_PER_ELEMENT + copyBytesMax : 0);

/**
 * Keys of a sort, packed outside the JavaScript heap. Of each item's copy, it keeps the record if that has
 * at most `copyBytesMax`, and otherwise that many bytes of the value.
 */
export class ItemList {
  readonly #numbers: Float64Array;
  readonly #offsets: Uint32Array;
  readonly #copies: Copies;
  readonly #copyBytesMax: number;
  #copiesEnd = 0;
  length = 0;

  constructor(capacity: number, copyBytesMax = 0, copiesBytes = capacity * copyBytesMax) {
    this.#numbers = new Float64Array(capacity * numbersPerItem);
    this.#offsets = copyBytesMax > 0 ? new Uint32Array(capacity * offsetsPerItem) : noOffsets;
    this.#copies = copiesBytes > 0 ? new Copies(copiesBytes) : noCopies;
    this.#copyBytesMax = copyBytesMax;
  }

  /** If copies are to be kept, the items must have their records. */
  static of(items: readonly RangeItem[], copyBytesMax = 0): ItemList {
    let bytes = 0;
    for (const item of items) bytes += Math.min(item.recordEnd - item.recordStart, copyBytesMax);
    const list = new ItemList(items.length, copyBytesMax, bytes);
    for (const item of items) list.push(item);
    return list;
  }

  push(item: RangeItem): void {
    if (this.#copyBytesMax > 0) this.#keepCopy(item);
    const numbers = this.#numbers;
    const at = this.length++ * numbersPerItem;
    numbers[at] = item.entry;
    numbers[at + 1] = item.main;
    numbers[at + 2] = item.sub;
    numbers[at + 3] = item.createRevision;
    numbers[at + 4] = item.version;
  }

  #keepCopy({ copies, valueLength, start, end, recordStart, recordEnd }: RangeItem): void {
    const hasRecord = recordEnd > recordStart && recordEnd - recordStart <= this.#copyBytesMax;
    const from = hasRecord ? recordStart : start;
    const valueEnd = Math.min(end, from + this.#copyBytesMax);
    const to = hasRecord ? recordEnd : valueEnd;
    this.#copies.bytes.set(copies.bytes.subarray(from, to), this.#copiesEnd);
    const shift = this.#copiesEnd - from;
    const offsets = this.#offsets;
    const at = this.length * offsetsPerItem;
    offsets[at] = valueLength;
    offsets[at + 1] = start + shift;
    offsets[at + 2] = valueEnd + shift;
    offsets[at + 3] = from + shift;
    offsets[at + 4] = (hasRecord ? to : from) + shift;
    this.#copiesEnd = to + shift;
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
      copies: this.#copies,
      valueLength: this.#offset(index, 0),
      start: this.#offset(index, 1),
      end: this.#offset(index, 2),
      recordStart: this.#offset(index, 3),
      recordEnd: this.#offset(index, 4),
    };
  }

  #offset(index: number, field: number): number {
    return this.#copyBytesMax > 0 ? this.#offsets[index * offsetsPerItem + field]! : 0;
  }
}
