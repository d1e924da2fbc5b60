// server/extensions/autopilot: keeps a cluster's members equal to --initial-cluster.
//
// It promises that no cluster is bootstrapped while a listed member may have data, that a member id
// is never used again once its disk is lost, and that no membership change loses the quorum.
// docs/internals/autopilot.md has the rules. The module does its I/O and reads the time only
// through the interfaces that it is given.
//
// Every member publishes a "report" about itself on its peer port (report.ts), and polls the
// reports of the others (survey.ts). Pure functions then decide what to do:
// - admission.ts: whether a member without data bootstraps a cluster, joins one, or waits.
// - reconcile.ts: which membership change the leader makes next. steering.ts carries it out.
// - standing.ts: whether a running member has been removed, or has diverged from the others.
// - copies.ts: whether a process at a new address has moved, or is a clone of a member.
// - runs.ts: which of two processes that advertise the same address is the member.
//
// A "list" is a member's --initial-cluster. A "wait" is a reason for not acting, with advice for
// the operator (waits.ts). What a member must remember across restarts is in memory.ts.
export { type Admission, clusterOriginOf } from "./admission.ts";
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
export { senderOf } from "./sender.ts";
export { type AutopilotStatus, type Objection, wait, type Wait } from "./waits.ts";
