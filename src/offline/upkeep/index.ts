// offline/upkeep: changes the database of a stopped member. Every change consists of commits, so it is
// safe to interrupt.
export { defragmentFile } from "./defragment.ts";
export { firstKnownVersion, isLess, migrateStorage, type StorageVersion } from "./migrate.ts";
