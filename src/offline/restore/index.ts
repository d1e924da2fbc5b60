// offline/restore: creates a member's data directory from a snapshot. The result is complete and
// durable, and a server never mistakes the remains of an interrupted restore for a member.
export { createMovableFile } from "./move-snapshot.ts";
export { checkRestore, type RestoreOptions, restoreSnapshot } from "./restore.ts";
