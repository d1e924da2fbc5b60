// Opens member/snap/db, waiting for its lock.
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { formatDuration } from "../../../base/index.ts";
import {
  type BackendOptions,
  committingAll,
  FileBackend,
  IndexFile,
} from "../../../io/backend/index.ts";
import {
  type Clock,
  type Disk,
  DiskError,
  type DiskLock,
  finished,
  type Host,
  isDiskError,
  type Log,
} from "../../../io/host/index.ts";
import type { BackendHost, DatabaseFile, ReceivedReader } from "../../member/index.ts";
import type { Snapshotter } from "../../../io/snap/index.ts";
import type { Config } from "../../config/index.ts";

// etcd retries the lock every 50 ms, and logs the wait after ten seconds (etcdserver/storage OpenBackend).
const lockRetryMs = 50;
const lockWarningMs = 10_000;

/** Opens a database. One received with a snapshot gets its checksums when it is installed. */
type Open = (origin: "own" | "received", path?: string) => FileBackend;

type ReceivedPaths = Pick<Snapshotter, "databasePath">;

/** The member's database: the file at this path, or the one that replaced it. */
export class OpenedBackend implements DatabaseFile {
  readonly #snapshotter: ReceivedPaths;
  readonly #path: string;
  readonly #disk: Disk;
  readonly #clock: Clock;
  readonly #open: Open;
  #file: FileBackend;
  #host: BackendHost;
  #beforeCommit: () => void = () => {};

  constructor(
    path: string,
    { disk, clock, snapshotter }: Host & { readonly snapshotter: ReceivedPaths },
    open: Open,
    file: FileBackend,
  ) {
    this.#snapshotter = snapshotter;
    this.#path = path;
    this.#disk = disk;
    this.#clock = clock;
    this.#open = open;
    this.#file = file;
    this.#host = this.#hostOf(file);
  }

  get host(): BackendHost {
    return this.#host;
  }

  get knowsInUseBytes(): boolean {
    return this.#file.knowsInUseBytes;
  }

  get stampedTxid(): number {
    return this.#file.stampedTxid;
  }

  setBeforeCommit(hook: () => void): void {
    this.#beforeCommit = hook;
    this.#file.setBeforeCommit(hook);
  }

  openReceived(index: number): ReceivedReader {
    const backend = this.#open("received", this.#snapshotter.databasePath(index));
    return { backend, close: () => backend.close() };
  }

  install(index: number): BackendHost {
    const received = this.#snapshotter.databasePath(index);
    const old = this.#file;
    this.#indexFileOf(old).remove();
    this.#disk.rename(received, this.#path);
    old.detachSums();
    this.#file = this.#open("own");
    this.#file.setBeforeCommit(this.#beforeCommit);
    this.#host = this.#hostOf(this.#file);
    old.setBeforeCommit(() => {});
    return this.#host;
  }

  #indexFileOf(file: FileBackend): IndexFile {
    return new IndexFile(this.#disk, join(dirname(dirname(this.#path)), "db.index"), file);
  }

  #hostOf(file: FileBackend): BackendHost {
    const path = this.#path;
    return {
      backend: file,
      path,
      sizeBytes: () => file.sizeBytes(),
      inUseBytes: () => file.inUseBytes(),
      isDiskFull: diskFullCheck(file, path, { disk: this.#disk, clock: this.#clock }),
      durable: file,
      checkpoints: this.#indexFileOf(file),
    };
  }
}

export async function openBackend(
  path: string,
  {
    config,
    host,
    log,
    snapshotter,
  }: {
    readonly snapshotter: ReceivedPaths;
    readonly config: Config;
    readonly host: Host;
    readonly log: Log;
  },
  hooks: Pick<BackendOptions, "meter" | "wake" | "onFailure" | "failpoint">,
): Promise<OpenedBackend> {
  const { clock, disk } = host;
  const startedMs = clock.nowMs();
  const sumsPath = join(dirname(dirname(path)), "db.sum");
  const open: Open = (origin, at = path) =>
    FileBackend.open({
      disk,
      path: at,
      batchIntervalMs: config.backendBatchMs,
      smallBatchIntervalMs: config.given.has("backend-batch-interval")
        ? undefined
        : smallBatchIntervalMs,
      batchLimit: config.backendBatchLimit,
      noSync: config.unsafeNoFsync,
      cacheBytesMax: config.pageCacheBytes,
      quotaBytes: config.quotaBackendBytes,
      sumsPath: origin === "own" ? sumsPath : undefined,
      ...hooks,
    });
  const file = await whenUnlocked(() => open("own"), path, log);
  // The empty buckets are committed first, so that no tool finds a database without them (etcd's mvcc.NewStore).
  if (file.pendingOperations > 0) await finished(clock, committingAll(file, clock));
  log.info("opened backend db", { path, took: formatDuration(clock.nowMs() - startedMs) });
  return new OpenedBackend(path, { ...host, snapshotter }, open, file);
}

/** Writes are refused below this free space. It is reserved for the member's own records. */
const reservedBytes = 16 * 1024 * 1024;
const freeSpaceAgeMsMax = 200;
/** The longest wait of a small batch that keeps growing, unless a flag sets the interval. */
const smallBatchIntervalMs = 1000;

/** Returns a function that checks for a full disk. It caches the free space briefly. */
function diskFullCheck(
  file: FileBackend,
  path: string,
  { disk, clock }: Pick<Host, "disk" | "clock">,
): () => boolean {
  let askedMs = Number.NEGATIVE_INFINITY;
  let isLow = false;
  return () => {
    const nowMs = clock.nowMs();
    if (nowMs - askedMs > freeSpaceAgeMsMax) {
      askedMs = nowMs;
      isLow = disk.freeBytes(path) < reservedBytes;
    }
    return isLow || file.fullError !== undefined;
  };
}

/**
 * Waits for the lock of the data directory. The database's own lock is not enough: its file does not
 * exist at the first start, and a snapshot from the leader replaces it.
 */
export const lockDataDirectory = (directory: string, disk: Disk, log: Log): Promise<DiskLock> =>
  whenUnlocked(() => takeLock(disk, directory), join(directory, "member/snap/db"), log);

/** Waits for the lock of a database file, which is the one that Go's etcd holds. */
export const lockDatabase = (path: string, disk: Disk, log: Log): Promise<DiskLock> =>
  whenUnlocked(() => takeLock(disk, path), path, log);

function takeLock(disk: Disk, path: string): DiskLock {
  const taken = disk.tryLock(path);
  if (taken === undefined) throw new DiskError("flock", path, "EWOULDBLOCK");
  return taken;
}

async function whenUnlocked<Opened>(open: () => Opened, path: string, log: Log): Promise<Opened> {
  for (let waitedMs = 0; ; waitedMs += lockRetryMs) {
    try {
      return open();
    } catch (error) {
      if (!isDiskError(error, "EWOULDBLOCK")) throw error;
    }
    if (waitedMs === 0)
      log.warn("another process is using the data; waiting for the lock", { path });
    if (waitedMs === lockWarningMs) {
      log.info("db file is flocked by another process, or taking too long", { path });
    }
    await pause(lockRetryMs);
  }
}
