// offline/upkeep: defragments or migrates the database of a stopped member. Every change is made
// through commits, so it is safe to interrupt.
export { defragmentFile } from "./defragment.ts";
export { migrateStorage } from "./migrate.ts";
export { firstKnownVersion, isLess, type StorageVersion } from "./storage-version.ts";
