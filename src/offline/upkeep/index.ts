// offline/upkeep: changes the database of a stopped member. Every change consists of commits, so it is
// safe to interrupt.
export { defragmentFile } from "./defragment.ts";
export { migrateStorage } from "./migrate.ts";
export { firstKnownVersion, isLess, type StorageVersion } from "./storage-version.ts";
