// offline/restore: makes a member's directory from a snapshot. The result is complete and durable. A
// server never mistakes the remains of an interrupted restore for a member.
export { checkRestore, type RestoreOptions, restoreSnapshot } from "./restore.ts";
