// The order of a role's permissions. etcd appends a new one, and sorts them by key with Go's
// sort.Sort. That is pattern-defeating quicksort (Peters, 2021), which is not stable. The order of
// equal keys decides which permission a later grant replaces, so every member must make the same
// swaps.
import { compareBytes } from "../../base/index.ts";

interface Keyed {
  readonly key: Uint8Array;
}

/** Up to this length Go sorts by insertion, which is stable. */
const insertionLengthMax = 12;
/** From this length on, Go notices that only the last item is out of place, and inserts it. */
const shiftingLengthMin = 50;

const byKey = (a: Keyed, b: Keyed): number => compareBytes(a.key, b.key);
const bitLength = (count: number): number => 32 - Math.clz32(count);

export function withSorted<T extends Keyed>(sorted: readonly T[], added: T): T[] {
  const items = [...sorted, added];
  if (items.length >= shiftingLengthMin) return items.toSorted(byKey);
  new ShortSort(items).sort(0, items.length, bitLength(items.length));
  return items;
}

/** The steps that apply to fewer than `shiftingLengthMin` items. Each range includes `from`, and excludes `to`. */
class ShortSort {
  readonly #items: Keyed[];

  constructor(items: Keyed[]) {
    this.#items = items;
  }

  /** After `badSplits` unbalanced partitions, heapsort does the rest. */
  sort(from: number, to: number, badSplits: number): void {
    let [isBalanced, wasInOrder] = [true, true];
    while (to - from > insertionLengthMax) {
      if (badSplits === 0) return this.#heapsort(from, to);
      if (!isBalanced) {
        this.#shuffleMiddle(from, to);
        badSplits--;
      }
      if (isBalanced && wasInOrder && this.#isSorted(from, to)) return;
      const pivot = this.#medianOfQuartiles(from, to);
      const repeatsLastPivot = from > 0 && !this.#isLess(from - 1, pivot);
      this.#swap(from, pivot);
      if (repeatsLastPivot) {
        from = this.#partition(from, to, (at) => !this.#isLess(from, at)).end;
        continue;
      }
      const { end, swaps } = this.#partition(from, to, (at) => this.#isLess(at, from));
      const middle = end - 1;
      this.#swap(from, middle);
      wasInOrder = swaps === 0;
      isBalanced = Math.min(middle - from, to - middle) >= (to - from) >> 3;
      if (middle - from < to - middle) {
        this.sort(from, middle, badSplits);
        from = end;
      } else {
        this.sort(end, to, badSplits);
        to = middle;
      }
    }
    this.#items.splice(from, to - from, ...this.#items.slice(from, to).toSorted(byKey));
  }

  /**
   * Hoare's partition of the items after the pivot, which is at `from`. Items that go left end up
   * before the returned `end`.
   */
  #partition(
    from: number,
    to: number,
    goesLeft: (at: number) => boolean,
  ): { end: number; swaps: number } {
    let [left, right, swaps] = [from + 1, to - 1, 0];
    for (; ; swaps++) {
      while (left <= right && goesLeft(left)) left++;
      while (left <= right && !goesLeft(right)) right--;
      if (left > right) return { end: left, swaps };
      this.#swap(left++, right--);
    }
  }

  #medianOfQuartiles(from: number, to: number): number {
    const places = [1, 2, 3].map((quartile) => from + quartile * ((to - from) >> 2));
    return places.toSorted((a, b) => byKey(this.#items[a]!, this.#items[b]!))[1]!;
  }

  /**
   * Swaps the three items around the middle with others, chosen by a xorshift seeded with the
   * length.
   */
  #shuffleMiddle(from: number, to: number): void {
    const length = to - from;
    let random = BigInt(length);
    for (const offset of [-1, 0, 1]) {
      random ^= BigInt.asUintN(64, random << 13n);
      random ^= random >> 7n;
      random ^= BigInt.asUintN(64, random << 17n);
      const other = Number(BigInt.asUintN(bitLength(length), random)) % length;
      this.#swap(from + 2 * (length >> 2) + offset, from + other);
    }
  }

  #heapsort(from: number, to: number): void {
    const sink = (root: number, size: number): void => {
      for (let child = 2 * root + 1; child < size; root = child, child = 2 * root + 1) {
        if (child + 1 < size && this.#isLess(from + child, from + child + 1)) child++;
        if (!this.#isLess(from + root, from + child)) return;
        this.#swap(from + root, from + child);
      }
    };
    for (let root = (to - from - 1) >> 1; root >= 0; root--) sink(root, to - from);
    for (let size = to - from - 1; size >= 0; size--) {
      this.#swap(from, from + size);
      sink(0, size);
    }
  }

  #isSorted(from: number, to: number): boolean {
    for (let at = from + 1; at < to; at++) if (this.#isLess(at, at - 1)) return false;
    return true;
  }

  #isLess(a: number, b: number): boolean {
    return byKey(this.#items[a]!, this.#items[b]!) < 0;
  }

  #swap(a: number, b: number): void {
    [this.#items[a], this.#items[b]] = [this.#items[b]!, this.#items[a]!];
  }
}
