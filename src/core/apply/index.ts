// core/apply: the replicated state machine. It applies a committed entry and returns the answer and the
// changes. The same entries give the same state on every member. It coordinates mvcc, lease, auth and
// membership, which do not know each other. It never waits, and an error means that nothing changed.
export { type Answer, isPieced, type Outcome, type Response } from "./answer.ts";
export { Alarms } from "./alarms.ts";
export { Applier, type ConfChangeTaker, type EntryOutcome } from "./applier.ts";
export { checkPutAuth, checkLeaseRead, checkLeaseWrite, checkTxnAuth } from "./auth-check.ts";
export { ClusterRecords, type DowngradeRecord, leaseKey } from "./cluster-records.ts";
export { leaseGrantBytes, putBytes, putCost } from "./gates.ts";
export * from "./kv.ts";
export { type Effects, type Machine } from "./machine.ts";
