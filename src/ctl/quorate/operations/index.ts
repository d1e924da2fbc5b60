// ctl/quorate/operations: the logic behind the commands, for callers that have a client and no command line.
export { batchesOf } from "../batches.ts";
export { type ClusterAccess, connectWith } from "../cluster.ts";
export { alarmsOf, clusterFindings } from "../../../operations/doctor/index.ts";
export { applyGuarded, type GuardedChange } from "../guarded-changes.ts";
export { nameOf, type SeenMember, seenMembers } from "../../../operations/members/index.ts";
export { revisionAt } from "../moments.ts";
export { planRecovery } from "../../../operations/space/index.ts";
export { changes as changesBetween } from "../run/diff.ts";
export { shown, shownText, textOf } from "../shown.ts";
export { storedSizes } from "../stored-sizes.ts";
export { oldestRevision } from "../versions.ts";
