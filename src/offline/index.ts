// offline: operations on snapshots and on the files of stopped members. A restored directory is
// either complete and durable, or absent. Inspection never changes a file. An invalid database is
// rejected with its name and the cause. Memory use is the same as a member's with the same keys.
// The module prints nothing and reads no flags.
//
// Each folder has its own entry point, so that a program loads only what it needs.
export * from "./inspect/index.ts";
export * from "./restore/index.ts";
export * from "./upkeep/index.ts";
export { clearBucket, newestRevision, openBackend } from "./database-file.ts";
export { commitAll } from "./durability.ts";
