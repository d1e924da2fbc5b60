// server/autopilot: keeps a cluster's members equal to --initial-cluster. It promises that no cluster is
// founded while a listed member may have data, that an id never outlives its disk, and that no change
// costs the quorum. docs/internals/autopilot.md has the rules. It opens no socket and takes no clock.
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
