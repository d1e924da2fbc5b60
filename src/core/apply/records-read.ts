// Finds the stored records that a request reads. A write cannot be abandoned halfway, so its records are
// loaded before it begins.
import { choosePath, type Store, visitRecordsOf } from "../mvcc/index.ts";
import {
  CompareTarget,
  makeRangeRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from "../proto/index.ts";
import { stepBytes, stepKeysDefault } from "./large-change.ts";
import { PathReader } from "./txn-path.ts";

export type Operation = NonNullable<RequestOp["request"]>;
type Visit = (main: number, sub: number) => boolean;

/** Whether a request of this shape can read any record. */
export function mayReadRecords(operation: Operation): boolean {
  if (operation.case === "requestDeleteRange") return operation.value.prevKv;
  if (operation.case !== "requestPut") return true;
  const { prevKv, ignoreValue, ignoreLease } = operation.value;
  return prevKv || ignoreValue || ignoreLease;
}

/** Visits the revisions of the records that the request reads in the store's present state. */
export function visitRecordsRead(store: Store, operation: Operation, visit: Visit): void {
  new RecordsRead(store, visit, true).request(operation);
}

/**
 * Reads the records that the first step of a write needs, so that a record that is not in memory is
 * detected before anything changes.
 */
export function readRecordsOf(store: Store, operation: Operation): void {
  let [bytes, keys] = [0, 0];
  const read: Visit = (main, sub) => {
    bytes += store.ranges.readLength(main, sub);
    return bytes <= stepBytes && ++keys <= stepKeysDefault;
  };
  new RecordsRead(store, read, false).request(operation);
}

class RecordsRead {
  readonly #store: Store;
  readonly #visit: Visit;
  /**
   * Whether to visit the keys of a sorted range with a limit. Only a few of them will be read, but
   * which ones is not known before the sort.
   */
  readonly #visitsCandidates: boolean;
  #wantsMore = true;

  constructor(store: Store, visit: Visit, visitsCandidates: boolean) {
    this.#store = store;
    this.#visit = (main, sub) => (this.#wantsMore = visit(main, sub));
    this.#visitsCandidates = visitsCandidates;
  }

  request(operation: Operation): void {
    if (operation.case !== "requestTxn") return this.#single(operation);
    const txn = operation.value;
    // Comparing a range may be slow, so visit both branches instead of evaluating it an extra time.
    if (this.#compares(txn)) return this.#branch(txn, undefined);
    this.#branch(txn, new PathReader(choosePath(this.#store, txn).branches));
  }

  /** Visits the records of the comparisons. Returns true if any comparison covers a range. */
  #compares({ compare, success, failure }: TxnRequest): boolean {
    let hasRange = false;
    for (const { target, key, rangeEnd } of compare) {
      const isStored = target === CompareTarget.VALUE || target === CompareTarget.LEASE;
      if (isStored) this.#range(makeRangeRequest({ key, rangeEnd }));
      hasRange ||= rangeEnd.length > 0;
    }
    for (const branch of [success, failure]) {
      for (const { request } of branch) {
        if (request?.case === "requestTxn" && this.#compares(request.value)) hasRange = true;
      }
    }
    return hasRange;
  }

  /** Without a path, it visits both branches. */
  #branch(txn: TxnRequest, path: PathReader | undefined): void {
    const { success, failure } = txn;
    const chosen = path === undefined ? [...success, ...failure] : path.next() ? success : failure;
    for (const { request } of chosen) {
      if (request?.case === "requestTxn") this.#branch(request.value, path);
      else if (request !== undefined) this.#single(request);
    }
  }

  #single(operation: Exclude<Operation, { case: "requestTxn" }>): void {
    if (!mayReadRecords(operation)) return;
    if (operation.case === "requestRange") return this.#range(operation.value);
    const range = makeRangeRequest({ key: operation.value.key });
    if (operation.case === "requestDeleteRange") range.rangeEnd = operation.value.rangeEnd;
    this.#range(range);
  }

  #range(range: RangeRequest): void {
    const { limit, sortTarget, sortOrder, rangeEnd } = range;
    const isSorted = sortOrder === SortOrder.DESCEND || sortTarget !== SortTarget.KEY;
    const picks = limit > 0 && isSorted && sortTarget !== SortTarget.VALUE && rangeEnd.length > 0;
    if (!this.#wantsMore || (picks && !this.#visitsCandidates)) return;
    visitRecordsOf(this.#store, range, this.#visit);
  }
}
