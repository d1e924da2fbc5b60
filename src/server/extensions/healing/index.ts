// server/extensions/healing: repairs a member whose files are damaged, by fetching its data again from its
// peers. The member keeps its ID, and uses only Raft messages.
//
// No file is moved until a quorum has been shown to work without this member. The member then
// neither votes nor serves clients until it has recovered everything that it may have forgotten.
// docs/internals/healing.md explains why that is safe. The module opens no sockets, and gets its
// clock from the member.
export { askMembersByHttp } from "./ask-members.ts";
export { Healer } from "./healer.ts";
export { RemovedError } from "./preparation.ts";
export type { HealingOptions, RepairLink } from "./ports.ts";
export { RecordFile, type Repair, type Roster } from "./records.ts";
