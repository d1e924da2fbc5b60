// io/wal: the write-ahead log, in etcd's format. Records confirmed by `done` survive any crash, in
// order. A damaged log is refused, unless a torn write explains the damage; then it is cut. A failed
// sync is never retried. Completion is reported by callback.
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
export { walExists } from "./segment-name.ts";
export { dropForeignMark } from "./synced-mark.ts";
export { type Wal } from "./wal.ts";
export { isWalError, WalError, type WalErrorCode } from "./wal-error.ts";
export type { WalMeter, WalOptions } from "./wal-options.ts";
