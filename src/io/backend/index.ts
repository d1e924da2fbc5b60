// io/backend: implements mvcc's backend on etcd's database file, with etcd's ten buckets.
//
// A write is readable immediately, and is committed later in a batch. The writes between two calls
// of `maybeCommit` become durable atomically, together with the consistent index. Commits and
// defragmentation run in short steps. If the disk is full, the backend waits, and any other failed
// write stops it. The member supplies the time, and values are opaque bytes.
export type { FileImage } from "../bbolt/index.ts";
export type { BackendOptions } from "./backend-options.ts";
export { FileBackend } from "./backend.ts";
export { committingAll, committingUntil } from "./committing.ts";
export { type Defragmented, defragmentNow } from "./defrag.ts";
export { IndexFile } from "./index-file.ts";
export { type DatabaseSize, logDefragmenting, sizeFields } from "./size-fields.ts";
export type { LeafSpace } from "./leaf-space.ts";
