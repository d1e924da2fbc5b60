// centre/operations: one function for each thing that a user can do with settings, on any etcd.
//
//   const plan = await promote(centre, { route, names });  // reads and decides; writes nothing
//   show(plan.changes, plan.findings, plan.effects);       // secrets are already hidden
//   await plan.run();
//
// The commands and the console parse their input, call one of these functions, and present the result. Every
// rule about settings, secrets, requests and roles is here or in a module below.
export * from "./presentation.ts";
export { type Permissions, readPermissions } from "../permissions/index.ts";
export { type Centre, openCentre } from "./centre.ts";
export { readEnvironment, readVisibleParts } from "./environment.ts";
export {
  BlockedWrite,
  checkShownWrites,
  type Confirmation,
  type Outcome,
  type Plan,
  type Refusal,
} from "./plan.ts";
export { type Choices } from "./reviewed-change.ts";
export type { ShownChange } from "./shown-change.ts";
export type { ShownAlteration, ShownEffect } from "./shown-effects.ts";
export { readShow, type ShownVersions } from "./shown-versions.ts";
export type { TransactionPlan } from "./transaction.ts";
export { type TypeWarning } from "./type-warnings.ts";

export { apply, type ApplyOutcome, type ApplyPlan } from "./apply/apply.ts";
export type { GivenFile } from "./apply/given-files.ts";
export { type ApplyTarget, type NamedTarget, readApplyTarget } from "./apply/target.ts";

export {
  compareRevisions,
  compareSettings,
  type KeyDifference,
  showDifference,
} from "./keys/compare-revisions.ts";
export { listFolder } from "./keys/folder.ts";
export { renderFile } from "./keys/rendered-file.ts";
export { revealKey, revealVersions } from "./keys/reveal.ts";
export { searchKeys } from "./keys/search.ts";
export { readKey } from "./keys/shown-keys.ts";
export { listTree } from "./keys/tree.ts";
export { fromCursor, mayReadEverything, readableRanges } from "./readable.ts";

export { storedSizes, totalSize } from "../sizes/index.ts";

export { listLeases } from "./leases/list.ts";
export { revokeLease } from "./leases/revoke.ts";
export { followServices } from "./services/services.ts";

export { followChange, type UnknownDelivery } from "./delivery/follow-change.ts";
export { readFailedChange } from "./delivery/failed-change.ts";
export { forgetMachines, retryChange } from "./delivery/machines.ts";
export {
  type EnvironmentStatus,
  readLingering,
  readStatus,
  waitFor,
  waitForEnvironments,
} from "./delivery/status.ts";

export {
  changePassword,
  type Grant,
  readAccounts,
  readHolders,
  readOwnGrants,
  reviewGrant,
  seesApplications,
  whoMay,
} from "./accounts.ts";
export { searchApplications, summarizeApplications } from "./applications/overview.ts";
export { suggestPrefixes } from "./applications/suggest-prefixes.ts";

export {
  compareEnvironments,
  listPromotable,
  type Promotable,
  type SettingDifference,
  type ShownSide,
} from "./promotion/compare.ts";
export type { NamedRoute } from "./promotion/route.ts";
export { promote } from "./promotion/promote.ts";
export type { Conflict } from "./edit/conflict.ts";
export { editKeys, type EditPlan, setType } from "./edit/edit-keys.ts";
export { readHelp } from "./edit/help.ts";
export type { KeyEdit, Version } from "./edit/key-edit.ts";
export { setSettings } from "./edit/set-settings.ts";
export {
  readShownApplication,
  type ShownApplication,
  type ShownTable,
} from "./edit/shown-table.ts";
export { checkTable, findApplication, searchTable, tableLimit } from "./edit/table.ts";

export { changeMembership, readAccess, updateRoles } from "./applications/access.ts";
export {
  createApplication,
  deleteApplication,
  editApplication,
  InvalidDefinition,
  listApplications,
  moveSecrets,
  type WantedDefinition,
} from "./applications/define.ts";
export type { DefinitionPlan } from "./applications/definition-plan.ts";
export { markDifference } from "./applications/mark-difference.ts";

export type { BulkChoices, BulkPlan, BulkReport, Obstacle } from "./bulk/bulk-plan.ts";
export { revertFromBackup } from "./restore/from-backup.ts";
export type { RestorePlan } from "./restore/restore-plan.ts";
export { revert, revertNamespace } from "./restore/revert.ts";
export { undelete } from "./restore/undelete.ts";
export { undo, UnknownRoles } from "./restore/undo.ts";
export { exportKeys } from "./transfer/export.ts";
export { importFiles, type ImportPlan, WrongSeparator } from "./transfer/import.ts";
export { moveKeys } from "./transfer/move.ts";
export { type FolderRemoval, removeFolder, removeKey } from "./transfer/remove.ts";
export type { FeedEvent } from "./events/event.ts";
export { readEvents } from "./events/feed.ts";
export { type Position, positionShape } from "./events/position.ts";

export { type ChangeFilter, selectChanges } from "./history/change-filter.ts";
export { type HistoryEntry, readHistory } from "./history/read-history.ts";
export { readReasons } from "./history/reasons.ts";
export {
  LiveChanges,
  readOldestVersion,
  readReach,
  recentChanges,
  type RevisionChanges,
} from "./history/recent-changes.ts";
export { type ChangeTime, spansOf, withTimes } from "./history/times.ts";
export { timesFrom } from "../history/index.ts";
export { versionDigest } from "./history/version-digest.ts";
export { readChangeAuthors } from "./history/authors.ts";
export { readMoment } from "./history/moment.ts";
export { listWaitingRequests } from "./requests/waiting.ts";
export { approveRequest } from "./requests/approve.ts";
export { startCanary, stopCanaries, stopCanary } from "./requests/canary.ts";
export {
  type CanarySummary,
  listCanaries,
  rangesOfCanaries,
  showCanaries,
} from "./requests/canary-views.ts";
export { rejectRequest, withdrawRequest } from "./requests/close.ts";
export { deliveryQuestionOf } from "./requests/delivery.ts";
export { findEarlierDecision } from "./requests/earlier-decision.ts";
export { holdCanary, judgeCanary, type Judgement } from "./requests/judge-canary.ts";
export { listRequests } from "./requests/list.ts";
export type { Releasing, RequestPlan } from "./requests/release.ts";
export { renewRequest } from "./requests/renew.ts";
export { showRequest } from "./requests/show.ts";
export { checkNotSuperseded } from "./requests/superseded.ts";
export { absenceError, type NamedRequest } from "./requests/stored.ts";
export { type RequestSummary, summaryKeysText } from "./requests/summary.ts";
