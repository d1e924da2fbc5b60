// Applies checked KV requests to a store, deterministically. An error means that nothing changed. The
// caller checks auth, quota and alarms first.
export type { KvOutcome, LeaseLookup } from "./kv-outcome.ts";
export { type AppliedCompaction, applyCompaction } from "./compact.ts";
export { applyDeleteRange } from "./delete-range.ts";
export { applyPut } from "./put.ts";
export { mayReadRecords, type Operation, readRecordsOf, visitRecordsRead } from "./records-read.ts";
export { readRange, readShortRange } from "./range.ts";
export {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkRangeStreamRequest,
  checkTxnRequest,
} from "./request-check.ts";
export {
  encodeChunkHead,
  encodeHead,
  encodeResponse,
  encodeWhole,
  HeaderTemplate,
  type KvResponse,
  type PiecedResponse,
} from "./response.ts";
export { SlicedTxn } from "./sliced-txn.ts";
export { applyTxn, readShortTxn } from "./txn.ts";
export { isReadOnlyTxn, isSerializableTxn } from "./txn-kind.ts";
