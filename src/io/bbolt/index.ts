// io/bbolt: reads and writes bbolt 1.5 database files (docs/internals/bbolt.md).
//
// A commit is atomic under any crash: it writes its data to pages that are not reachable yet,
// syncs, writes the meta page, and syncs again. Work runs in steps whose size the caller chooses,
// and syncs run off the caller's thread. The page cache is bounded, and is outside the JavaScript
// heap. Reading any file, however damaged, gives either data or a CorruptFileError with the offset.
// The module uses no clock or randomness, and knows no bucket names.
export { Batch } from "./batch.ts";
export type { CommitOptions } from "./commit.ts";
export type { DatabaseOptions } from "./database-options.ts";
export { Database } from "./database.ts";
export { CorruptFileError, InvalidDatabaseError } from "./errors.ts";
export type { Bucket } from "./format/bucket.ts";
export { wordSum } from "./pages/page-sum.ts";
export { compareKeyAt } from "./format/inode.ts";
export type { Page } from "./format/page.ts";
export type { PageRequest } from "./pages/page-loader.ts";
export type { FileImage } from "./image.ts";
export { type ReadTransaction, DatabaseView } from "./view.ts";
export type { Cursor } from "./tree/cursor.ts";
export type { MovePosition } from "./tree/move-plan.ts";
export { deleted, Operations } from "./tree/operations.ts";
export type { LeafSize } from "./tree/scan-ahead.ts";
export type { Prefetch, Work } from "./tree/work.ts";
export { Arena } from "./tree/arena.ts";
