// centre/changes: the changes of keys as plain data, and the sentences that describe them. Nothing here writes.
export { isLeaseReason } from "./lease-rule.ts";
export {
  hiddenHistory,
  laterChangesStay,
  leaseNote,
  partialText,
  type PlanNote,
  planNotes,
  reportNotes,
  revisionsText,
  splitText,
  unreadHistory,
} from "./notes.ts";
export {
  currentOf,
  defaultLimit,
  deletionOf,
  isSameState,
  noOtherKeys,
  PlanBuilder,
  stateOf,
  wantedAs,
} from "./plan-builder.ts";
export type {
  Change,
  KeyState,
  LeftOut,
  LeftOutReason,
  OtherKeys,
  KeyPlan,
  PlanOptions,
  Report,
  SplitKey,
  StoredKeyState,
  WantedKey,
} from "./plan.ts";
export { withoutOwnedMarks } from "./owned-marks.ts";
