import { compareBytes, emptyBytes, keyAfter } from "../../base/index.ts";
import { type PinnedRange, pinnedRange, type RangeEnd, rangeEndOf } from "../mvcc/index.ts";
import type { TxnRequest } from "../proto/index.ts";
import type { KeyRange } from "./machine.ts";

/** The smallest range that contains every key that either branch of a transaction may change. */
export function writtenRange(request: TxnRequest): KeyRange {
  let all: { key: Uint8Array; end: Uint8Array | undefined } | undefined;
  // The end is derived from the highest single key only once, because that allocates.
  let highest: Uint8Array | undefined;
  const add = (key: Uint8Array, end: Uint8Array | undefined): void => {
    all ??= { key, end };
    if (compareBytes(key, all.key) < 0) all.key = key;
    if (all.end !== undefined && (end === undefined || compareBytes(end, all.end) > 0))
      all.end = end;
  };
  visitWrites(request, (key, end) => {
    add(key, end === "single" ? emptyBytes : end);
    if (end === "single" && (highest === undefined || compareBytes(key, highest) > 0))
      highest = key;
  });
  if (highest !== undefined) add(highest, keyAfter(highest));
  return all ?? { key: emptyBytes, end: emptyBytes };
}

/** Yields every range that a transaction at `revision` may return, in either branch. */
export function* returnedRanges(request: TxnRequest, revision: number): Generator<PinnedRange> {
  const now = { at: revision, subEnd: Infinity };
  for (const { request: inner } of [...request.success, ...request.failure]) {
    if (inner?.case === "requestTxn") yield* returnedRanges(inner.value, revision);
    else if (inner?.case === "requestRange") {
      const at = inner.value.revision;
      yield pinnedRange(inner.value, at > 0 && at < revision ? { at } : now);
    } else if (inner?.value.prevKv === true) yield pinnedRange(inner.value, now);
  }
}

/** The ranges that a read-only transaction at `revision` may compare or return. It has no nested ones. */
export const readRanges = (request: TxnRequest, revision: number): PinnedRange[] => [
  ...request.compare.map((compare) => pinnedRange(compare, { at: revision, subEnd: Infinity })),
  ...returnedRanges(request, revision),
];

function visitWrites(
  { success, failure }: TxnRequest,
  visit: (key: Uint8Array, end: RangeEnd) => void,
): void {
  for (const { request } of [...success, ...failure]) {
    if (request?.case === "requestTxn") visitWrites(request.value, visit);
    else if (request?.case === "requestPut") visit(request.value.key, "single");
    else if (request?.case === "requestDeleteRange")
      visit(request.value.key, rangeEndOf(request.value.rangeEnd));
  }
}
