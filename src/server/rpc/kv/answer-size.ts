// Estimates how much memory a response will need, so that a request can wait for it in advance.
import { emptyBytes, equalBytes } from "../../../base/index.ts";
import { KeyState, rangeEndOf, SlicedSort, type Store } from "../../../core/mvcc/index.ts";
import {
  CompareResult,
  CompareTarget,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortTarget,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import type { RpcContext } from "../context.ts";
import { wholeBytesMax } from "../large-answer.ts";

/**
 * The cap on estimates, because a response keeps at most this much in memory
 * (`cachedBytesDefault`).
 */
const heldBytesMax = 32 * 1024 * 1024;
/** The size of a longer range is extrapolated from this many records. */
const sampledKeys = 64;
/** The size of a first, smaller sample. If its records are large, no more are read. */
const sampledLongKeys = 2;
/** Measuring reads the records, so it stops after about this many bytes. */
const measuredBytesMax = 2 * 1024 * 1024;
/** Approximate size of a record without its value. */
const keyOnlyBytes = 128;
/**
 * The single keys of a transaction are assumed to be small, and are not looked up, if it has at
 * most this many operations and at most `uncheckedProposalsMax` proposals are pending.
 */
const uncheckedKeysMax = 4;
const uncheckedProposalsMax = 8;

/** A sort that needs no more memory than this is not counted. */
const shortSortBytesMax = 512 * 1024;
/** The most bytes of values that a sort by value holds at a time. */
const sortedValueBytes = 1024 * 1024;

/** Returns the memory needed to sort the ranges in both branches of a transaction. */
export function sortBytesOf(store: Store, { success, failure }: TxnRequest): number {
  let bytes = 0;
  for (const { request } of [...success, ...failure]) {
    if (request?.case === "requestRange") bytes += SlicedSort.bytesNeeded(store, request.value);
  }
  return bytes;
}

type Read = Pick<RangeRequest, "key" | "rangeEnd"> &
  Partial<Pick<RangeRequest, "limit" | "keysOnly">>;

/** Estimates the bytes of a range's records. */
export function rangeBytes(store: Store, { key, rangeEnd, limit = 0, keysOnly }: Read): number {
  const end = rangeEndOf(rangeEnd);
  const found = end === "single" ? 1 : store.ranges.count(key, end, store.currentRevision);
  const count = limit > 0 ? Math.min(limit, found) : found;
  if (count === 0 || keysOnly === true) return Math.min(heldBytesMax, count * keyOnlyBytes);
  const few = Math.min(count, sampledLongKeys);
  const first = store.ranges.recordBytes(key, end, { keys: few, bytes: Infinity });
  if (few === count || first * (sampledKeys / few) > measuredBytesMax) {
    return Math.min(heldBytesMax, Math.ceil((first * count) / few));
  }
  const keys = Math.min(count, sampledKeys);
  const sampled = store.ranges.recordBytes(key, end, { keys, bytes: measuredBytesMax });
  if (sampled > measuredBytesMax) return heldBytesMax;
  return Math.min(heldBytesMax, Math.ceil((sampled * count) / keys));
}

/** Returns the size of the stored record that a put returns (`prevKv`) or copies (`ignoreValue`). */
export const storedBytesOf = (store: Store, { key, prevKv, ignoreValue }: PutRequest): number =>
  prevKv || ignoreValue ? rangeBytes(store, { key, rangeEnd: emptyBytes }) : 0;

const state = new KeyState();

/**
 * Recognizes kube-apiserver's update: compare `mod_revision`, then put, or else get. Returns the
 * put if the comparison is true now. The get can then run only if another write changes the key
 * first, so there is no point in measuring the record that is stored now.
 */
function currentUpdateOf(
  store: Store,
  { compare, success, failure }: TxnRequest,
): PutRequest | undefined {
  if (compare.length !== 1 || success.length !== 1 || failure.length !== 1) return undefined;
  const { key, rangeEnd, target, result, targetUnion } = compare[0]!;
  const [put, get] = [success[0]!.request, failure[0]!.request];
  if (put?.case !== "requestPut" || get?.case !== "requestRange") return undefined;
  const isUpdate =
    target === CompareTarget.MOD &&
    result === CompareResult.EQUAL &&
    targetUnion?.case === "modRevision" &&
    !put.value.prevKv &&
    rangeEnd.length + get.value.rangeEnd.length === 0 &&
    equalBytes(key, get.value.key);
  if (!isUpdate || !store.index.get(key, store.readRevision, state)) return undefined;
  return state.main === targetUnion.value ? put.value : undefined;
}

/**
 * Returns the memory for a range's sort. Small sorts, such as a lock's search for its holder, count
 * as zero.
 */
function longSortBytes(store: Store, range: RangeRequest): number {
  const bytes = SlicedSort.bytesNeeded(store, range);
  if (bytes === 0 || range.sortTarget !== SortTarget.VALUE)
    return bytes > shortSortBytesMax ? bytes : 0;
  // A sort by value reads every value in the range, even if it returns only a few.
  const { key, rangeEnd } = range;
  return bytes + Math.min(sortedValueBytes, rangeBytes(store, { key, rangeEnd }));
}

/**
 * Estimates the size of the response to a transaction that writes. Unless memory is scarce, a
 * response that is likely to be small may count as zero.
 */
export function txnAnswerBytes(
  { member: { store, loop }, account: { isScarce } }: RpcContext,
  txn: TxnRequest,
): number {
  const updated = isScarce ? undefined : currentUpdateOf(store, txn);
  if (updated !== undefined) return updated.value.length > wholeBytesMax ? updated.value.length : 0;
  const isBusy = isScarce || loop.pendingProposals > uncheckedProposalsMax;
  const bytesOf = (operations: readonly RequestOp[], isNested: boolean): number => {
    const checksKeys = isBusy || isNested || operations.length > uncheckedKeysMax;
    let bytes = 0;
    for (let at = 0; at < operations.length; at++) {
      if (bytes > measuredBytesMax) return Math.ceil((bytes * operations.length) / at);
      const { request } = operations[at]!;
      if (request === undefined) break;
      if (request.case === "requestTxn") {
        bytes += bytesOf(request.value.success, true) + bytesOf(request.value.failure, true);
      } else if (request.case === "requestPut") {
        if (checksKeys) bytes += storedBytesOf(store, request.value);
      } else if (checksKeys || request.value.rangeEnd.length > 0) {
        const isRange = request.case === "requestRange";
        const hasRecords = isRange ? !request.value.countOnly : request.value.prevKv;
        if (hasRecords) bytes += rangeBytes(store, request.value);
        if (isRange) bytes += longSortBytes(store, request.value);
      }
    }
    return bytes;
  };
  return Math.min(heldBytesMax, Math.max(bytesOf(txn.success, false), bytesOf(txn.failure, false)));
}
