// Sorts the keys of a range that is not in key order. Values are read only for a sort by value.
import { emptyBytes } from "../../../base/index.ts";
import { SortTarget } from "../../proto/index.ts";
import type { KeyState, Ref } from "../tree/index.ts";

/** One key of a range that waits to be sorted. */
export interface RangeItem {
  readonly entry: Ref;
  readonly main: number;
  readonly sub: number;
  readonly createRevision: number;
  readonly version: number;
  /**
   * In a sort by value, the value is values[start, end). Items share the array, because a view for
   * each would triple the heap usage.
   */
  values: Uint8Array;
  start: number;
  end: number;
}

export const rangeItem = (state: KeyState): RangeItem => ({
  entry: state.entry,
  main: state.main,
  sub: state.sub,
  createRevision: state.createRevision,
  version: state.version,
  values: emptyBytes,
  start: 0,
  end: 0,
});

/**
 * Sorts items that are given in key order. Ties stay in key order; etcd leaves their order
 * unspecified.
 */
export function sortItems(items: RangeItem[], target: number, descending: boolean): void {
  if (target === SortTarget.KEY) {
    if (descending) items.reverse();
    return;
  }
  items.sort(compareItems(target, descending));
}

/** Returns the comparator for a sort target. For the target KEY, it reports every pair as a tie. */
export function compareItems(
  target: number,
  descending: boolean,
): (a: RangeItem, b: RangeItem) => number {
  const order = orderBy(target);
  return descending ? (a, b) => order(b, a) : order;
}

function orderBy(target: number): (a: RangeItem, b: RangeItem) => number {
  const number = numberBy(target);
  if (number === undefined) return compareValues;
  return (a, b) => number(a) - number(b);
}

function compareValues(a: RangeItem, b: RangeItem): number {
  let [inA, inB] = [a.start, b.start];
  while (inA < a.end && inB < b.end) {
    const difference = a.values[inA++]! - b.values[inB++]!;
    if (difference !== 0) return difference;
  }
  return a.end - inA - (b.end - inB);
}

type Numbers = Pick<RangeItem, "main" | "createRevision" | "version">;

/** Returns the accessor for a numeric sort target, or undefined for other targets. */
export function numberBy(target: number): ((key: Numbers) => number) | undefined {
  if (target === SortTarget.VERSION) return (key) => key.version;
  if (target === SortTarget.CREATE) return (key) => key.createRevision;
  if (target === SortTarget.MOD) return (key) => key.main;
  return undefined;
}
