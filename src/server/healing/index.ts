// server/healing: a member with damaged files gets its data again from its peers, under its own id and by
// Raft messages alone. It promises that no file is moved before a quorum has proved to work without this
// member, and that the member neither votes nor serves until it has all that it may have forgotten.
// docs/internals/healing.md has the argument. It opens no socket and takes no clock.
export { askMembersByHttp } from "./ask-members.ts";
export { Healer } from "./healer.ts";
export { RemovedError } from "./preparation.ts";
export type { HealingOptions, RepairLink } from "./ports.ts";
export { RecordFile, type Repair, type Roster } from "./records.ts";
