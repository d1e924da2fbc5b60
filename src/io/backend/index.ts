// io/backend: mvcc's backend on etcd's database file, with etcd's ten buckets. A write is readable at
// once. Writes between two calls of `maybeCommit` become durable together with the consistent index.
// Commits and defragmentation run in short steps. A full disk makes the backend wait; any other failed
// write stops it. The member supplies the time, and values are opaque bytes.
export type { FileImage } from "../bbolt/index.ts";
export type { BackendOptions } from "./backend-options.ts";
export { FileBackend } from "./backend.ts";
export { committingAll, committingUntil } from "./committing.ts";
export { type Defragmented, defragmentNow } from "./defrag.ts";
export { IndexFile } from "./index-file.ts";
export { type DatabaseSize, logDefragmenting, sizeFields } from "./size-fields.ts";
export type { LeafSpace } from "./leaf-space.ts";
