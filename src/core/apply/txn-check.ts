// Checks every operation on a transaction's path before anything changes.
import { errors } from "../errors/index.ts";
import type { Store } from "../mvcc/index.ts";
import type { RangeRequest, TxnRequest } from "../proto/index.ts";
import type { LeaseLookup } from "./answer.ts";
import { checkPut } from "./put.ts";
import type { PathReader } from "./txn-path.ts";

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

/**
 * This is stricter than for a Range outside a transaction, where a negative revision means the
 * latest.
 */
function checkRangeRevision(store: Store, request: RangeRequest): void {
  if (request.revision === 0) return;
  if (request.revision > store.currentRevision) throw errors.futureRev();
  if (request.revision < store.compactedRevision) throw errors.compacted();
}
