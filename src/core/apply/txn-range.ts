import { compareBytes, emptyBytes } from "../../base/index.ts";
import { keyAfter, rangeEndOf } from "../mvcc/index.ts";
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
