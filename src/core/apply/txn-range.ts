import { compareBytes, emptyBytes, keyAfter } from "../../base/index.ts";
import { type PinnedRange, pinnedRange, rangeEndOf } from "../mvcc/index.ts";
import type { TxnRequest } from "../proto/index.ts";
import type { KeyRange } from "./machine.ts";

/** The smallest range that contains every key that either branch of a transaction may change. */
export function writtenRange(request: TxnRequest): KeyRange {
  let all: KeyRange | undefined;
  for (const range of writes(request)) {
    const { key, end } = all ?? range;
    const isLonger =
      end !== undefined && (range.end === undefined || compareBytes(range.end, end) > 0);
    all = {
      key: compareBytes(range.key, key) < 0 ? range.key : key,
      end: isLonger ? range.end : end,
    };
  }
  return all ?? { key: emptyBytes, end: emptyBytes };
}

/** Yields every range that a transaction at `revision` may compare or return, in either branch. */
export function* txnRanges(request: TxnRequest, revision: number): Generator<PinnedRange> {
  const now = { at: revision, subEnd: Infinity };
  for (const compare of request.compare) yield pinnedRange(compare, now);
  for (const { request: inner } of [...request.success, ...request.failure]) {
    if (inner?.case === "requestTxn") yield* txnRanges(inner.value, revision);
    else if (inner?.case === "requestRange") {
      const at = inner.value.revision;
      yield pinnedRange(inner.value, at > 0 && at < revision ? { at } : now);
    } else if (inner?.value.prevKv === true) yield pinnedRange(inner.value, now);
  }
}

function* writes({ success, failure }: TxnRequest): Generator<KeyRange> {
  for (const { request } of [...success, ...failure]) {
    if (request?.case === "requestTxn") yield* writes(request.value);
    else if (request?.case === "requestPut" || request?.case === "requestDeleteRange") {
      const { key } = request.value;
      const end = request.case === "requestPut" ? "single" : rangeEndOf(request.value.rangeEnd);
      yield { key, end: end === "single" ? keyAfter(key) : end };
    }
  }
}
