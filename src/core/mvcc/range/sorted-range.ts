// Sorts the keys of a range that is not in key order. Values are read only for a sort by value.
import { SortTarget } from "../../proto/index.ts";
import type { KeyState, Ref } from "../tree/index.ts";

/** Memory with copies of records. Items share it, because a view for each would triple the heap usage. */
export class Copies {
  readonly bytes: Uint8Array;
  /** Values are compared four bytes at a time. */
  readonly view: DataView;

  constructor(length: number) {
    this.bytes = new Uint8Array(length);
    this.view = new DataView(this.bytes.buffer);
  }
}

export const noCopies = new Copies(0);

/** One key of a range that waits to be sorted. */
export interface RangeItem {
  readonly entry: Ref;
  readonly main: number;
  readonly sub: number;
  readonly createRevision: number;
  readonly version: number;
  /** This field and the following ones are set only in a sort by value. */
  copies: Copies;
  valueLength: number;
  /** The copy of the value, or of its first bytes. */
  start: number;
  end: number;
  /** The copy of the record, which includes the value. It is empty if the record must be read. */
  recordStart: number;
  recordEnd: number;
}

export const rangeItem = (state: KeyState): RangeItem => ({
  entry: state.entry,
  main: state.main,
  sub: state.sub,
  createRevision: state.createRevision,
  version: state.version,
  copies: noCopies,
  valueLength: 0,
  start: 0,
  end: 0,
  recordStart: 0,
  recordEnd: 0,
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
  const compare = compareItems(target, descending);
  if (target !== SortTarget.VALUE) return void items.sort(compare);
  // Most comparisons need only the first bytes after those that all values share.
  let shared = items[0]?.valueLength ?? 0;
  for (const item of items) shared = sharedBytes(items[0]!, item, shared);
  const sign = descending ? -1 : 1;
  const ranked = items.map((item) => ({ item, rank: sign * rankOf(item, shared) }));
  ranked.sort((a, b) => a.rank - b.rank || compare(a.item, b.item));
  for (let at = 0; at < ranked.length; at++) items[at] = ranked[at]!.item;
}

/** Three bytes of a value as one number, which is small enough that V8 does not allocate it. It is never 0. */
function rankOf({ copies: { bytes }, start, end }: RangeItem, from: number): number {
  let rank = 1;
  for (let at = start + from; at < start + from + 3; at++) {
    rank = (rank << 8) | (at < end ? bytes[at]! : 0);
  }
  return rank;
}

/**
 * Returns the comparator for a sort target. For the target KEY, it reports every pair as a tie. It returns
 * NaN if too little of two values was copied to compare them.
 */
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
  const at = sharedBytes(a, b, a.valueLength);
  if (at === a.valueLength || at === b.valueLength) return a.valueLength - b.valueLength;
  if (a.start + at === a.end || b.start + at === b.end) return NaN;
  return a.copies.bytes[a.start + at]! - b.copies.bytes[b.start + at]!;
}

/** The number of leading bytes in which the copies of two values agree, up to `bytesMax`. */
function sharedBytes(a: RangeItem, b: RangeItem, bytesMax: number): number {
  const {
    start: startA,
    copies: { view: viewA },
  } = a;
  const {
    start: startB,
    copies: { view: viewB },
  } = b;
  const length = Math.min(a.end - startA, b.end - startB, bytesMax);
  let at = 0;
  while (
    at + 4 <= length &&
    viewA.getInt32(startA + at, true) === viewB.getInt32(startB + at, true)
  )
    at += 4;
  while (at < length && viewA.getUint8(startA + at) === viewB.getUint8(startB + at)) at++;
  return at;
}

type Numbers = Pick<RangeItem, "main" | "createRevision" | "version">;

/** Returns the accessor for a numeric sort target, or undefined for other targets. */
export function numberBy(target: number): ((key: Numbers) => number) | undefined {
  if (target === SortTarget.VERSION) return (key) => key.version;
  if (target === SortTarget.CREATE) return (key) => key.createRevision;
  if (target === SortTarget.MOD) return (key) => key.main;
  return undefined;
}
