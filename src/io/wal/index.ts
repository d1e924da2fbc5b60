// io/wal: the write-ahead log, in etcd's format (docs/internals/wal.md). A write reports its
// completion through a `done` callback, after which its records survive any crash, in order. If a
// torn write explains the damage to a log, its tail is truncated, and any other damage is an error.
// A failed sync is never retried.
export { emptyHardState, isEmptyHardState } from "./record.ts";
export {
  newestSnapshotEntry,
  pickFromWal,
  readIdentity,
  readWal,
  validSnapshotEntries,
  verifyWal,
  type WalContent,
  type WalIdentity,
  type WalLocation,
} from "./read.ts";
export { createWal, openOrRepairWal, openWal } from "./wal-files.ts";
export { repairWal } from "./repair.ts";
export { LogHistory } from "./history.ts";
export { type SegmentName, walExists } from "./segment-name.ts";
export { dropForeignMark } from "./synced-mark.ts";
export { type PurgeLimits, type SizedSegment, type Wal } from "./wal.ts";
export { isWalError, WalError, type WalErrorCode } from "./wal-error.ts";
export type { WalMeter, WalOptions } from "./wal-options.ts";
