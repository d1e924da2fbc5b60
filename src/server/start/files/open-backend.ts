// Opens member/snap/db, waiting for its lock.
import { dirname, join } from "node:path";
import { formatDuration, type Job } from "../../../base/index.ts";
import { committingAll, FileBackend, IndexFile } from "../../../io/backend/index.ts";
import type { Host, Thresholds } from "../../../io/host/index.ts";
import type { BackendHost, DatabaseFile, ReceivedReader } from "../../member/index.ts";
import type { Snapshotter } from "../../../io/snap/index.ts";
import { whenUnlocked } from "./locks.ts";
import { lowSpaceCheck } from "./low-space.ts";
import type { StartDeps } from "../start-deps.ts";

/** Opens a database. One received with a snapshot gets its checksums when it is installed. */
type Open = (origin: "own" | "received", path?: string) => FileBackend;

type ReceivedPaths = Pick<Snapshotter, "databasePath">;

interface FileDeps extends Host {
  readonly snapshotter: ReceivedPaths;
  readonly thresholds?: Thresholds | undefined;
}

/** The member's database: the file at this path, or the one that replaced it. */
export class OpenedBackend implements DatabaseFile {
  /** Called when the database has work for the member's next turn. */
  wake: () => void = () => {};
  readonly #deps: FileDeps;
  readonly #path: string;
  readonly #open: Open;
  #file: FileBackend;
  #host: BackendHost;
  #beforeCommit: () => void = () => {};

  constructor(path: string, deps: FileDeps, open: Open, file: FileBackend) {
    this.#deps = deps;
    this.#path = path;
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
    const backend = this.#open("received", this.#deps.snapshotter.databasePath(index));
    return { backend, close: () => backend.close() };
  }

  install(index: number): BackendHost {
    const received = this.#deps.snapshotter.databasePath(index);
    const old = this.#file;
    this.#indexFileOf(old).remove();
    this.#deps.disk.rename(received, this.#path);
    old.detachSums();
    this.#file = this.#open("own");
    this.#file.setBeforeCommit(this.#beforeCommit);
    this.#host = this.#hostOf(this.#file);
    old.setBeforeCommit(() => {});
    return this.#host;
  }

  #indexFileOf(file: FileBackend): IndexFile {
    return new IndexFile(this.#deps.disk, join(dirname(dirname(this.#path)), "db.index"), file);
  }

  #hostOf(file: FileBackend): BackendHost {
    const path = this.#path;
    const isLow = lowSpaceCheck(path, this.#deps);
    return {
      backend: file,
      path,
      sizeBytes: () => file.sizeBytes(),
      inUseBytes: () => file.inUseBytes(),
      isDiskFull: (ageMsMax) => isLow(ageMsMax) || file.fullError !== undefined,
      durable: file,
      checkpoints: this.#indexFileOf(file),
    };
  }
}

export function* openingBackend(
  path: string,
  deps: StartDeps,
  snapshotter: ReceivedPaths,
): Job<OpenedBackend> {
  const { config, options, host, log, meter, failpoint } = deps;
  let opened: OpenedBackend | undefined = undefined;
  const { clock, disk } = host;
  const { thresholds } = options;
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
      quotaBytes: options.quotaBackendBytes,
      sumsPath: origin === "own" ? sumsPath : undefined,
      thresholds,
      stepPages: thresholds?.commitStepPages,
      meter,
      failpoint,
      wake: () => opened?.wake(),
      onFailure: deps.fail,
    });
  const file = yield* whenUnlocked(() => open("own"), path, deps);
  // The empty buckets are committed first, so that no tool finds a database without them (etcd's mvcc.NewStore).
  if (file.pendingOperations > 0) yield* committingAll(file, clock);
  log.info("opened backend db", { path, took: formatDuration(clock.nowMs() - startedMs) });
  opened = new OpenedBackend(path, { ...host, snapshotter, thresholds }, open, file);
  return opened;
}

/** The longest wait of a small batch that keeps growing, unless a flag sets the interval. */
const smallBatchIntervalMs = 1000;
