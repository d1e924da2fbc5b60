import type { Clock, Disk, Failpoint, Log } from "../host/index.ts";

/** What a log tells its meter; the names follow etcd_disk_wal_* in metrics.go. */
export interface WalMeter {
  /** A write handed `bytes` to the system in `seconds`. */
  wrote(bytes: number, seconds: number): void;
  /** A sync took `seconds`. */
  synced(seconds: number): void;
}

export interface WalOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  /** The directory that holds the segments: `member/wal`, or what --wal-dir says. */
  readonly directory: string;
  readonly log?: Log;
  readonly meter?: WalMeter;
  /** gofail's walBeforeSync and walAfterSync. */
  readonly failpoint?: Failpoint | undefined;
  /** A segment is cut at this size. Default: 64,000,000. */
  readonly segmentBytes?: number;
  /** Writes of this size run off the calling thread, except with `inline`. Default: 1 MiB. */
  readonly largeWriteBytes?: number | undefined;
  /** `--unsafe-no-fsync`: nothing is ever synced. */
  readonly unsafeNoFsync?: boolean;
  /** Keeps a file that records how far the log was synced, to distinguish damage from a torn write. */
  readonly keepsMark?: boolean;
  /** The database's last transaction, which the mark records for `dropForeignMark`. */
  readonly databaseTxid?: (() => number) | undefined;
  /**
   * Retries a write that hits a full disk, and acknowledges nothing meanwhile. Otherwise such a write
   * fails the log.
   */
  readonly waitsForSpace?: boolean;
  /**
   * Where syncs run. With `background`, the default, they run on another thread, and `done` is
   * called after `save` has returned. With `inline` they run on the calling thread, and everything
   * is done when `save` returns. A member never uses `inline`, because a hung sync would stop its
   * heartbeats and its clients' lease renewals.
   */
  readonly syncing?: "background" | "inline";
}
