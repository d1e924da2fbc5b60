// offline: work on snapshots and on the files of stopped members. A restored directory is complete and
// durable, or absent. Inspection never changes a file. An invalid database is refused with its name and
// the cause. Memory use matches a member's for the same keys. This module prints nothing and reads no
// flags.
//
// Each folder has its own entry point, so that a program loads only what it needs.
export * from "./inspect/index.ts";
export * from "./restore/index.ts";
export * from "./upkeep/index.ts";
export { clearBucket, newestRevision, openBackend } from "./database-file.ts";
export { commitAll } from "./durability.ts";
