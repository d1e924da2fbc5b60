// centre/requests: change requests and the reasons for changes, stored as ordinary keys on any etcd.
// A request is untrusted input. `readRequest` collects the facts, the pure functions of decide.ts turn them
// into one guarded transaction or a refusal, and history's `commit` sends it under the user's own login.
export {
  firstRequesterNote,
  planApproval,
  planReasonedChange,
  planRejection,
  planRenewal,
  planRequest,
  planWithdrawal,
  type RequestReview,
  reviewOf,
  whyUnrecordable,
} from "./decide.ts";
export {
  type CheckedDecision,
  checkDecisions,
  decisionsOfChanges,
  explains,
  isSameValue,
} from "./decisions.ts";
export { parseRequest, type Statement } from "../../settings/index.ts";
export {
  grantsOfMachine,
  missingGrants,
  readableTargets,
  shownValuesText,
  targetShownBy,
} from "./grants.ts";
export { decisionKeyOf, newId, requestKeyOf, targetOf } from "../../settings/index.ts";
export { type ListPosition, newestRecords, readRequest, writersOf } from "./read.ts";
export {
  type Applied,
  findSuperseded,
  planOpening,
  type Superseded,
  withdrawSuperseded,
} from "./open.ts";
export { isUndone, undoIdOf, undoneBy } from "./undone.ts";
export { decisionLines, requestLine, type ReasonLine } from "./wording.ts";
