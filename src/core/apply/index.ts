// core/apply: the replicated state machine. It applies one committed entry at a time, and returns
// the response and the resulting changes. The same entries produce the same state on every member.
// It coordinates mvcc, lease, auth and membership, which do not depend on each other. It never
// blocks, and an error means that nothing changed.
export { type Answer, isPieced, type Outcome, type Response } from "./answer.ts";
export { Alarms } from "./alarms.ts";
export { Applier, applyCompaction, type EntryOutcome } from "./applier.ts";
export { checkPutAuth, checkLeaseRead, checkLeaseWrite, checkTxnAuth } from "./auth-check.ts";
export { changeOf } from "./cluster.ts";
export { ClusterRecords, leaseKey } from "./cluster-records.ts";
export { leaseGrantBytes, putBytes, putCost } from "./gates.ts";
export { admitsLegacyMembers, type LegacyChange, legacyChangeOf } from "./legacy.ts";
export type { Machine } from "./machine.ts";
export { applyDeleteRange } from "./delete-range.ts";
export { applyPut } from "./put.ts";
export { mayReadRecords, type Operation, readRecordsOf, visitRecordsRead } from "./records-read.ts";
export { readRange, readRangeInSteps, readShortRange } from "./range.ts";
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
} from "./response.ts";
export { applyTxn, readShortTxn } from "./txn.ts";
export { readTxnInSteps } from "./txn-in-steps.ts";
export { isReadOnlyTxn, isSerializableTxn } from "./txn-kind.ts";
