// Estimates how much a transaction changes and returns. A large one is applied in steps.
import { emptyBytes } from "../../base/index.ts";
import { rangeEndOf, type Store, visitedKeysMax } from "../mvcc/index.ts";
import { type RequestOp, SortTarget, type TxnRequest } from "../proto/index.ts";
import { stepBytes } from "./large-change.ts";
import type { PathReader } from "./txn-path.ts";

/**
 * A transaction that returns at most this many records counts as small, without checking their
 * size.
 */
const recordsUnseen = 4;
/**
 * Reading this many keys counts as one change, so that a request for a lock with thousands of
 * waiters still takes only one step.
 */
export const readsPerChange = 8;

/** Whether the request could be large. Only `weightOf` can tell for sure. */
export const mayBeLarge = ({ success, failure }: TxnRequest, keys: number): boolean =>
  mayBeLargeIn(success, keys) || mayBeLargeIn(failure, keys);

function mayBeLargeIn(operations: readonly RequestOp[], keys: number): boolean {
  if (operations.length > keys) return true;
  let records = 0;
  for (const { request } of operations) {
    switch (request?.case) {
      case "requestRange": {
        if (visitedKeysMax(request.value) > recordsUnseen) return true;
        if (!request.value.countOnly && !request.value.keysOnly) records++;
        break;
      }
      case "requestPut":
        if (request.value.prevKv) records++;
        break;
      case "requestDeleteRange":
        if (request.value.rangeEnd.length > 0) return true;
        if (request.value.prevKv) records++;
        break;
      case "requestTxn":
        if (mayBeLarge(request.value, keys)) return true;
        break;
      case undefined:
        break;
    }
  }
  return records > recordsUnseen;
}

export interface TxnWeight {
  /** An upper bound on the changed keys, plus a share of those read. */
  keys: number;
  /** Roughly the bytes of records in the response. Counting stops above `stepBytes`. */
  bytes: number;
  /** Bytes put so far. Each later range may see them. */
  putBytes: number;
}

/** Estimates the work of the chosen branches from the current state. */
export function weightOf(store: Store, request: TxnRequest, path: PathReader): TxnWeight {
  const weight = { keys: 0, bytes: 0, putBytes: 0 };
  weigh(store, request, path, weight);
  return weight;
}

function weigh(store: Store, request: TxnRequest, path: PathReader, weight: TxnWeight): void {
  const answers = (key: Uint8Array, rangeEnd: Uint8Array, keys = Infinity): void => {
    const most = { keys, bytes: stepBytes - weight.bytes };
    if (most.bytes >= 0) weight.bytes += store.ranges.recordBytes(key, rangeEndOf(rangeEnd), most);
  };
  for (const { request: operation } of path.next() ? request.success : request.failure) {
    if (operation?.case === "requestTxn") weigh(store, operation.value, path, weight);
    else if (operation?.case === "requestPut") {
      weight.keys++;
      weight.putBytes += operation.value.key.length + operation.value.value.length;
      if (operation.value.prevKv) answers(operation.value.key, emptyBytes);
    } else if (operation?.case === "requestDeleteRange") {
      const { key, rangeEnd, prevKv } = operation.value;
      weight.keys += store.ranges.count(key, rangeEndOf(rangeEnd), store.currentRevision);
      if (prevKv) answers(key, rangeEnd);
    } else if (operation?.case === "requestRange") {
      const { key, rangeEnd, countOnly, keysOnly, limit, revision } = operation.value;
      // The current state says nothing about the size of an earlier one.
      if (revision > 0) weight.keys = Infinity;
      weight.bytes += weight.putBytes;
      const count = store.ranges.count(key, rangeEndOf(rangeEnd), store.currentRevision);
      weight.keys += Math.min(count, visitedKeysMax(operation.value)) / readsPerChange;
      // A sort by value reads every value, even if it returns none.
      if (!countOnly && operation.value.sortTarget === SortTarget.VALUE) answers(key, rangeEnd);
      else if (!countOnly && !keysOnly) answers(key, rangeEnd, limit || Infinity);
    }
  }
}
