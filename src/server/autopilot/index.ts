// server/autopilot: keeps a cluster's members equal to --initial-cluster.
//
// It promises that no cluster is bootstrapped while a listed member may have data, that a member id
// is never used again once its disk is lost, and that no membership change loses the quorum.
// docs/internals/autopilot.md has the rules. The module does its I/O and reads the time only
// through the interfaces that it is given.
export { type Admission, bootstrapOptionsOf } from "./admission.ts";
export { Autopilot } from "./autopilot.ts";
export { chosenMs, type Lineage, lineageOf, replaces, supersedes } from "./lineage.ts";
export { readLineage, recordedClusterId, recordRestore } from "./memory.ts";
export type { AutopilotSettings } from "./options.ts";
export {
  drainPath,
  parseReport,
  type Report,
  reportPath,
  type Restore,
  runHeader,
} from "./report.ts";
export { type AutopilotStatus, type Objection, wait, type Wait } from "./waits.ts";
