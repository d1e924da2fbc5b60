// Validates a request before it is proposed (etcdserver/api/v3rpc/key.go). The checks never read the
// store.
import { latin1FromBytes } from "../../base/index.ts";
import { errors } from "../errors/index.ts";
import { hasRevisionFilters, isDefaultOrdering } from "../mvcc/index.ts";
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from "../proto/index.ts";
import { DeletedKeys } from "./deleted-keys.ts";

/** @throws emptyKey, invalidSortOption */
export function checkRangeRequest(request: RangeRequest): void {
  if (request.key.length === 0) throw errors.emptyKey();
  const { sortOrder, sortTarget } = request;
  if (sortOrder < SortOrder.NONE || sortOrder > SortOrder.DESCEND) {
    throw errors.invalidSortOption();
  }
  if (sortTarget < SortTarget.KEY || sortTarget > SortTarget.VALUE) {
    throw errors.invalidSortOption();
  }
}

/** @throws emptyKey, invalidSortOption, rangeStreamSortOrder, rangeStreamRevisionFilters */
export function checkRangeStreamRequest(request: RangeRequest): void {
  checkRangeRequest(request);
  if (!isDefaultOrdering(request)) throw errors.rangeStreamSortOrder();
  if (hasRevisionFilters(request)) throw errors.rangeStreamRevisionFilters();
}

/** @throws emptyKey, valueProvided, leaseProvided */
export function checkPutRequest(request: PutRequest): void {
  if (request.key.length === 0) throw errors.emptyKey();
  if (request.ignoreValue && request.value.length !== 0) throw errors.valueProvided();
  if (request.ignoreLease && request.lease !== 0n) throw errors.leaseProvided();
}

/** @throws emptyKey */
export function checkDeleteRangeRequest(request: DeleteRangeRequest): void {
  if (request.key.length === 0) throw errors.emptyKey();
}

/** @throws tooManyOps, duplicateKey, keyNotFound for an empty op, and what its ops throw */
export function checkTxnRequest(request: TxnRequest, operationsMax: number): void {
  checkShape(request, operationsMax);
  // Check this after the limit on operations, so that comparing keys stays cheap.
  checkIntervals(request.success);
  checkIntervals(request.failure);
}

function checkShape(request: TxnRequest, operationsMax: number): void {
  const { compare, success, failure } = request;
  const operations = Math.max(compare.length, success.length, failure.length);
  if (operations > operationsMax) throw errors.tooManyOps();
  for (const { key } of compare) if (key.length === 0) throw errors.emptyKey();
  for (const operation of success) checkOperation(operation, operationsMax - operations);
  for (const operation of failure) checkOperation(operation, operationsMax - operations);
}

function checkOperation({ request }: RequestOp, operationsMax: number): void {
  if (request === undefined) throw errors.keyNotFound();
  switch (request.case) {
    case "requestRange":
      return checkRangeRequest(request.value);
    case "requestPut":
      return checkPutRequest(request.value);
    case "requestDeleteRange":
      return checkDeleteRangeRequest(request.value);
    case "requestTxn":
      return checkShape(request.value, operationsMax);
  }
}

/** The keys that a branch and its nested branches write. */
interface Footprint {
  /** In latin1. */
  readonly puts: Set<string>;
  readonly deletes: DeletedKeys;
}

/**
 * Refuses a branch that would write a key twice. As in etcd, a nested transaction's puts are compared
 * only with the deletes of its own level and of earlier nested transactions.
 */
function checkIntervals(operations: readonly RequestOp[]): Footprint {
  const deletes = new DeletedKeys();
  const puts = new Set<string>();
  for (const { request } of operations) {
    if (request?.case === "requestDeleteRange") deletes.add(request.value);
  }
  for (const { request } of operations) {
    if (request?.case !== "requestTxn") continue;
    const success = checkIntervals(request.value.success);
    const failure = checkIntervals(request.value.failure);
    // Only one of the two branches runs, so both may write the same key.
    const written = [...success.puts, ...failure.puts];
    if (written.some((key) => puts.has(key) || deletes.has(key))) throw errors.duplicateKey();
    for (const key of written) puts.add(key);
    deletes.addAll(success.deletes);
    deletes.addAll(failure.deletes);
  }
  for (const { request } of operations) {
    if (request?.case !== "requestPut") continue;
    const key = latin1FromBytes(request.value.key);
    if (puts.has(key) || deletes.has(key)) throw errors.duplicateKey();
    puts.add(key);
  }
  return { puts, deletes };
}
