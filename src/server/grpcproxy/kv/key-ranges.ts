// The keys that requests touch.
import {
  concatBytes,
  emptyBytes,
  isOpenEnd,
  latin1FromBytes,
  prefixEnd,
} from "../../../base/index.ts";
import type { RequestOp, RequestOpRequest, TxnRequest } from "../../../core/proto/index.ts";

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

/** The keys from `start` up to `end`, as text with one character for each byte. */
export interface Interval {
  readonly start: string;
  readonly end: string;
}

export function intervalOf({ key, rangeEnd = emptyBytes }: KeyRange): Interval {
  const start = latin1FromBytes(key);
  if (rangeEnd.length === 0) return { start, end: `${start}\0` };
  return { start, end: isOpenEnd(rangeEnd) ? "\uffff" : latin1FromBytes(rangeEnd) };
}

/** Returns the same range below a prefix. An open end becomes the end of the prefix. */
export function withPrefix(prefix: Uint8Array, range: KeyRange): Required<KeyRange> {
  const { key, rangeEnd = emptyBytes } = range;
  const start = concatBytes([prefix, key]);
  if (rangeEnd.length === 0) return { key: start, rangeEnd };
  const end = isOpenEnd(rangeEnd) ? prefixEnd(prefix) : concatBytes([prefix, rangeEnd]);
  return { key: start, rangeEnd: end };
}

export const overlap = (a: Interval, b: Interval): boolean => a.start < b.end && b.start < a.end;

export const branchesOf = ({ success, failure }: TxnRequest): RequestOp[] => [
  ...success,
  ...failure,
];

/** Returns what an operation may write, in either branch of a transaction. */
export function writesOf(request: RequestOpRequest | undefined): KeyRange[] {
  if (request === undefined || request.case === "requestRange") return [];
  if (request.case !== "requestTxn") return [request.value];
  return branchesOf(request.value).flatMap((op) => writesOf(op.request));
}
