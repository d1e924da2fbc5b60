import { errors } from "../errors/index.ts";
import type { Store } from "../mvcc/index.ts";
import type { RangeRequest, RequestOp, TxnRequest } from "../proto/index.ts";
import type { LeaseLookup } from "./answer.ts";
import { checkPut } from "./put.ts";

/** Yields the chosen branches, in the order in which the nested transactions run. */
export class PathReader {
  readonly #path: readonly boolean[];
  #at = 0;

  constructor(path: readonly boolean[]) {
    this.#path = path;
  }

  next(): boolean {
    return this.#path[this.#at++]!;
  }

  rewind(): void {
    this.#at = 0;
  }
}

// Which transactions can be answered without the log.
/** Whether both branches contain only ranges. A nested transaction does not count as one. */
export const isReadOnlyTxn = (request: TxnRequest): boolean =>
  request.success.every(isRange) && request.failure.every(isRange);

/** Whether the transaction is read-only and all its ranges are serializable. */
export const isSerializableTxn = (request: TxnRequest): boolean =>
  request.success.every(isSerializable) && request.failure.every(isSerializable);

const isRange = ({ request }: RequestOp): boolean => request?.case === "requestRange";

const isSerializable = ({ request }: RequestOp): boolean =>
  request?.case === "requestRange" && request.value.serializable;

// Checks every operation on a transaction's path before anything changes.
/**
 * Checks the operations of the chosen branches.
 * @throws leaseNotFound, keyNotFound, futureRev, compacted
 */
export function checkTxn(
  store: Store,
  request: TxnRequest,
  leases: LeaseLookup,
  steps: PathReader,
): void {
  for (const { request: operation } of steps.next() ? request.success : request.failure) {
    switch (operation?.case) {
      case "requestRange":
        checkRangeRevision(store, operation.value);
        break;
      case "requestPut":
        checkPut(store, operation.value, leases);
        break;
      case "requestTxn":
        checkTxn(store, operation.value, leases, steps);
        break;
      case "requestDeleteRange":
      case undefined:
        break;
    }
  }
}

/** Stricter than a range on its own: here a negative revision counts as a revision. */
function checkRangeRevision(store: Store, request: RangeRequest): void {
  if (request.revision === 0) return;
  if (request.revision > store.currentRevision) throw errors.futureRev();
  if (request.revision < store.compactedRevision) throw errors.compacted();
}
