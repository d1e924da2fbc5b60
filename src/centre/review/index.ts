// centre/review: the one decision that every change of settings passes. `reviewChanges` reads a snapshot, and
// the pure `decide` completes the change and returns findings. The console and the commands only present them.
export { recordingOfApproval } from "./applied/approval.ts";
export type { Recording, RecordWrites } from "./applied/decide-run.ts";
export { Names } from "./applied/names.ts";
export {
  encodeEntries,
  mayWriteRecord,
  missingGrantText,
  parseEntries,
  readRecord,
} from "./applied/record.ts";
export { isExcluded, mayDecide, type Origin, type Scope, scopeOf } from "./applied/run.ts";
export type { ReviewContext } from "./context.ts";
export { type DefinitionReview, reviewDefinition, writtenDefinitions } from "./definition.ts";
export { filingOf } from "./filing.ts";
export {
  blockersOf,
  type Conflict,
  type Finding,
  type FindingKind,
  isOverridable,
  isWarning,
} from "./finding.ts";
export type {
  FileKey,
  Files,
  FilesPlace,
  Intent,
  SecretAnswers,
  SourceFile,
  Proposal,
  Unseen,
} from "./intent.ts";
export {
  isListItem,
  type Obstacle,
  obstacleOf,
  type Promotion,
  readPromotion,
  sourceKeysOf,
  unpromotable,
} from "./promotion.ts";
export { choiceFor, noOverwrites, type Overwrites } from "./overwrites.ts";
export { type ChangeReview, openReader, reviewChanges } from "./review-changes.ts";
export { listWritesOf } from "./secret-lists.ts";
export { whyWrongSeparator } from "./separator.ts";
export type { Snapshot } from "./snapshot.ts";
export { revealsNothing } from "./secret-verdict.ts";
