// core/mvcc: the multi-version key-value store, which keeps every uncompacted revision of every key
// (docs/internals/mvcc.md). Revisions, versions, counts and hashes match etcd's exactly.
//
// A transaction creates one revision, which is invisible until it is complete. Compaction and
// hashing run in slices. The store never blocks, and never fails halfway through a change. It knows
// nothing about the lessor, users or Raft: a transaction returns its events and lease changes to
// the caller. Each function documents which bytes it borrows.
export {
  type Backend,
  type RecordBucket,
  type RecordCursor,
  RecordRun,
  type ScanPosition,
} from "./backend.ts";
export {
  type Prefetcher,
  ReadAttempts,
  type RecordLoader,
  type RecordSource,
  WantedRecords,
  whenLoaded,
} from "./cold-reads.ts";
export { backendHash, memberHashIgnores } from "./hash/backend-hash.ts";
export { ByteWriter, dropSpareBuffers, headroomBytes } from "./record/byte-writer.ts";
export { pieceBytes, PiecedWriter } from "./record/pieced-writer.ts";
export {
  finishedCompaction,
  scheduledCompaction,
  setScheduledCompaction,
} from "./compaction/compact-marks.ts";
export { type PinnedRange, pinnedRange } from "./compaction/pins.ts";
export { checkpointing } from "./checkpointing.ts";
export type { IndexCheckpoint } from "./index-checkpoint.ts";
export { revisionsThatChanged, visitModRevisions } from "./key-history.ts";
export { type RangeEnd, rangeEndOf } from "./key.ts";
export { KeyValueView, sizeKeyValue, writeKeyValue } from "./record/key-value.ts";
export {
  hasRevisionFilters,
  isDefaultOrdering,
  type RangeChunk,
  RangeStream,
  SlicedRange,
  SlicedSort,
  visitedKeysMax,
  visitRecordsOf,
} from "./range/index.ts";
export { IndexRestore } from "./restore.ts";
export type { KeyValueHash } from "./hash/revision-hash.ts";
export {
  isTombstoneKey,
  mainOfKey,
  revisionKey,
  revisionKeyLength,
  subOfKey,
  tombstoneKeyLength,
  writeRevisionKey,
} from "./record/revision-key.ts";
export { Store } from "./store.ts";
export type { Changes, StoreEvent } from "./store-event.ts";
export { imageBlockBytes, KeyState, TreeIndex } from "./tree/index.ts";
export {
  choosePath,
  choosePathInSteps,
  comparesRange,
  comparisonSteps,
  type TxnPath,
} from "./txn-compare.ts";
export type { WriteTx } from "./write-tx.ts";
export { type BucketName, bucketNames } from "./buckets.ts";
