// operations/history: reads the history of keys and takes changes back, on any etcd. It never overwrites
// a concurrent change, and it prints nothing.
export { batchesOf } from "./batches.ts";
export { changesBetween } from "./differences.ts";
export { applyGuarded, type GuardedChange } from "./guarded-changes.ts";
export { localTimeZone, momentForms, parseMoment, timeText } from "./moment.ts";
export { noTimes, revisionAt, timesFrom } from "./revision-times.ts";
export { oldestRevision, survivors } from "./versions.ts";
