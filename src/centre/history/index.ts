// centre/history: reads the history of keys on any etcd, and works out the changes that undo a part of it.
export { type Author, AuthorReader, describeAuthor, readAuthors } from "./authors.ts";
export { changesBetween, keysDifferentSince, keysWrittenSince, sideBySide } from "./differences.ts";
export { isDay, localTimeZone, type Moment, momentForms, parseMoment, timeText } from "./moment.ts";
export { planNamespace } from "./plan-namespace.ts";
export { planRevert } from "./plan-revert.ts";
export { planState, planWrites } from "./plan-state.ts";
export { type OpenDeletion, planUndelete } from "./plan-undelete.ts";
export { planUndo, type UndoPlan } from "./plan-undo.ts";
export {
  noTimes,
  revisionAt,
  type RevisionTime,
  timesFrom,
  UnknownRevisionError,
} from "./revision-times.ts";
export { type Remedy, remedyOf } from "./split-keys.ts";
export { storedEvents, storedVersions } from "./stored-history.ts";
export { isClaimKey } from "../../client/primitives/index.ts";
