import type { DatabaseOptions } from "../bbolt/index.ts";
import type { Failpoint } from "../host/index.ts";

export interface BackendOptions extends Pick<
  DatabaseOptions,
  "disk" | "path" | "sumsPath" | "isLocked" | "thresholds"
> {
  /** etcd's `--backend-batch-interval`. Default: 100. */
  readonly batchIntervalMs?: number | undefined;
  /** The interval while a small batch keeps growing. Default: `batchIntervalMs`. */
  readonly smallBatchIntervalMs?: number | undefined;
  /** etcd's `--backend-batch-limit`, in operations. Default: 10,000. */
  readonly batchLimit?: number | undefined;
  /** Size of the page cache. Default: 64 MiB. */
  readonly cacheBytesMax?: number | undefined;
  /** etcd's `--unsafe-no-fsync`. */
  readonly noSync?: boolean | undefined;
  /** Nothing is ever committed, and others may read the file, too. It must exist. */
  readonly readOnly?: boolean | undefined;
  /** See `DatabaseOptions.onlyGrows`. It is meant for making a few changes to a large file. */
  readonly onlyGrows?: boolean | undefined;
  /** etcd's `--quota-backend-bytes`. Near it, commits wait for the freelist instead of growing the file. */
  readonly quotaBytes?: number | undefined;
  /** Most pages that one `maybeCommit` may touch. Default: 64, about 1 to 2 ms. */
  readonly stepPages?: number | undefined;
  /** Requests a call of `maybeCommit`, because it has work to do before the interval ends. */
  readonly wake?: (() => void) | undefined;
  /** Called when a failed commit leaves the disk's content unknown. The member must stop. */
  readonly onFailure: (error: Error) => void;
  readonly failpoint?: Failpoint | undefined;
  readonly meter?: BackendMeter | undefined;
}

/** The backend's measurements; the names follow etcd_disk_backend_*. */
export interface BackendMeter {
  nowMs(): number;
  /** Records how long a commit took to write and sync, without the pauses between its steps. */
  committed(seconds: number): void;
  defragmenting(): void;
  /** A defragmentation ended after `seconds`. */
  defragmented(seconds: number): void;
}

/** Called when the work is durable, or with the error that prevents it. */
export type Done = (error: Error | undefined) => void;

export function databaseOptionsOf(options: BackendOptions): DatabaseOptions {
  const { disk, path } = options;
  return {
    disk,
    path,
    noSync: options.noSync === true,
    readOnly: options.readOnly === true,
    isLocked: options.isLocked === true,
    onlyGrows: options.onlyGrows === true,
    sumsPath: options.sumsPath,
    thresholds: options.thresholds,
    // A damaged file must not serve any more requests, regardless of which read found the damage.
    onDamage: options.onFailure,
    ...(options.cacheBytesMax === undefined ? {} : { cacheBytesMax: options.cacheBytesMax }),
  };
}
