// A set of keys, stored as sorted, disjoint intervals [begin, end). The last may have no end.
import { compareBytes } from "../../base/index.ts";

interface Interval {
  readonly begin: Uint8Array;
  /** Undefined is beyond every key. */
  end: Uint8Array | undefined;
}

/** The keys that a user may read, or may write. It is built once from the user's grants. */
export class Intervals {
  readonly #merged: Interval[] = [];

  /** Takes grants in any order. Adjacent ones are merged, so two together may cover one request. */
  constructor(grants: readonly (readonly [begin: Uint8Array, end: Uint8Array | undefined])[]) {
    const sorted = grants
      .filter(([begin, end]) => end === undefined || compareBytes(begin, end) < 0)
      .toSorted(([a], [b]) => compareBytes(a, b));
    for (const [begin, end] of sorted) {
      const last = this.#merged.at(-1);
      if (last === undefined || (last.end !== undefined && compareBytes(last.end, begin) < 0)) {
        this.#merged.push({ begin, end });
      } else if (isBeyond(end, last.end)) {
        last.end = end;
      }
    }
  }

  hasKey(key: Uint8Array): boolean {
    const interval = this.#lastBeginningBy(key);
    return interval !== undefined && isBefore(key, interval.end);
  }

  /** Whether the set contains every key of [begin, end), which must not be empty. */
  covers(begin: Uint8Array, end: Uint8Array | undefined): boolean {
    const interval = this.#lastBeginningBy(begin);
    return interval !== undefined && isBefore(begin, interval.end) && !isBeyond(end, interval.end);
  }

  #lastBeginningBy(key: Uint8Array): Interval | undefined {
    let low = 0;
    let high = this.#merged.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#merged[middle]!.begin, key) <= 0) low = middle + 1;
      else high = middle;
    }
    return this.#merged[low - 1];
  }
}

const isBefore = (key: Uint8Array, end: Uint8Array | undefined): boolean =>
  end === undefined || compareBytes(key, end) < 0;

/** Whether the end `a` is greater than the end `b`. */
const isBeyond = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean =>
  b !== undefined && (a === undefined || compareBytes(a, b) > 0);
