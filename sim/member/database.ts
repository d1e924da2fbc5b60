// Manages a member's database file on the simulated disk, as server/embed does. It opens the file,
// replaces it with a received snapshot, and finishes an interrupted replacement at startup.
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { FileBackend } from "../../src/io/backend/index.ts";
import { writeWholeFile } from "../../src/io/host/index.ts";
import { SnapError, type Snapshotter } from "../../src/io/snap/index.ts";
import {
  type BackendHost,
  DamageError,
  type ReceivedReader,
} from "../../src/server/member/index.ts";
import type { SimDisk } from "../disk/disk.ts";

export interface SimDatabaseOptions {
  readonly disk: SimDisk;
  readonly path: string;
  readonly snapshotter: Snapshotter;
  readonly wake: () => void;
  readonly onFailure: (error: Error) => void;
}

const batchLimit = 1000;

export class SimDatabase {
  readonly #options: SimDatabaseOptions;
  #file: FileBackend;
  #beforeCommit: () => void = () => {};

  constructor(options: SimDatabaseOptions) {
    const { disk, path } = options;
    this.#options = options;
    // An empty file counts as a missing one, as in server/embed.
    if (disk.stat(path) === undefined) writeWholeFile(disk, path, new Uint8Array(0));
    this.#file = this.#open();
  }

  #open(): FileBackend {
    const { disk, path, wake, onFailure } = this.#options;
    const sumsPath = `${path}.sum`;
    return FileBackend.open({ disk, path, sumsPath, batchLimit, wake, onFailure });
  }

  get host(): BackendHost {
    const file = this.#file;
    return {
      backend: file,
      sizeBytes: () => file.sizeBytes(),
      inUseBytes: () => file.inUseBytes(),
      durable: file,
    };
  }

  get consistentIndex(): number {
    return new ClusterRecords(this.#file).consistentIndex();
  }

  setBeforeCommit(hook: () => void): void {
    this.#beforeCommit = hook;
    this.#file.setBeforeCommit(hook);
  }

  /** At startup, installs the snapshot if the log starts past the database. Returns the consistent index. */
  recover(logBegins: number): number {
    try {
      if (logBegins > this.consistentIndex) this.install(logBegins);
    } catch (error) {
      throw error instanceof SnapError ? new DamageError("database", error.message) : error;
    }
    return this.consistentIndex;
  }

  openReceived(index: number): ReceivedReader {
    const { disk, snapshotter, onFailure } = this.#options;
    const path = snapshotter.databasePath(index);
    const backend = FileBackend.open({ disk, path, onFailure });
    return { backend, close: () => backend.close() };
  }

  install(index: number): BackendHost {
    const { disk, path, snapshotter } = this.#options;
    const old = this.#file;
    disk.rename(snapshotter.databasePath(index), path);
    old.detachSums();
    this.#file = this.#open();
    this.#file.setBeforeCommit(this.#beforeCommit);
    old.setBeforeCommit(() => {});
    return this.host;
  }
}
