// The snapshot directory of a member, `member/snap` (etcdserver/api/snap/snapshotter.go, db.go).
import { assert, crc32c } from "../../base/index.ts";
import { encodeSnapshot, encodeSnapSnapshot, type Snapshot } from "../../core/proto/index.ts";
import {
  type Clock,
  type Disk,
  type DiskFile,
  existsOn,
  type Failpoint,
  type Host,
  type Log,
  silentLog,
  type Synced,
  unlinkIfThere,
} from "../host/index.ts";

export interface SnapshotterOptions extends Host {
  /** `member/snap`; it exists. */
  readonly directory: string;
  readonly log?: Log;
  /** gofail's snapDBRenameBeforeDirSync and snapDBDirSyncError. */
  readonly failpoint?: Failpoint | undefined;
  readonly meter?: SnapMeter | undefined;
}

/** The database of a snapshot is missing. The text is etcd's. */
export class SnapError extends Error {
  override readonly name = "SnapError";
}

export class Snapshotter {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #log: Log;
  readonly #options: SnapshotterOptions;
  /** Databases that wait to be installed: nothing removes them (etcd issue 18055). */
  readonly #pinned = new Set<number>();

  constructor(options: SnapshotterOptions) {
    this.#options = options;
    this.#disk = options.disk;
    this.#directory = options.directory;
    this.#log = options.log ?? silentLog;
  }

  /**
   * Writes a snapshot's `.snap` file, and calls `done` when file and name are durable. Index 0 is never
   * written. An error leaves no partial file.
   */
  saveSnap(snapshot: Snapshot, done: Synced): void {
    const { metadata } = snapshot;
    if (metadata === undefined || metadata.index === 0) {
      this.#options.clock.soon(() => done(undefined));
      return;
    }
    const path = this.#pathOf(snapFileName(metadata.term, metadata.index));
    const failed = (error: Error): void => {
      this.#log.warn("failed to write a snap file", { path, error });
      try {
        unlinkIfThere(this.#disk, path);
      } catch (thrown) {
        this.#log.warn("failed to remove a broken snap file", { path, error: thrown });
      }
      done(error);
    };
    try {
      const file = this.#disk.open(path, { create: true, truncate: true, mode: 0o666 });
      try {
        const { clock, meter } = this.#options;
        const startMs = clock.nowMs();
        const bytes = encodeSnapFile(snapshot);
        meter?.encodedSnap((clock.nowMs() - startMs) / 1000);
        file.write(bytes, 0);
        const writtenMs = clock.nowMs();
        file.sync((error) => {
          if (error !== undefined) return failed(error);
          meter?.syncedSnap((clock.nowMs() - writtenMs) / 1000);
          meter?.savedSnap((clock.nowMs() - startMs) / 1000);
          this.#disk.syncDirectory(this.#directory, done);
        });
      } finally {
        file.close();
      }
    } catch (error) {
      this.#options.clock.soon(() => failed(error as Error));
    }
  }

  /** Begins to take in the database of the snapshot at `index`. */
  receiveDatabase(index: number): DatabaseReceiver {
    const suffix = this.#options.random.bits32();
    return new DatabaseReceiver({
      disk: this.#disk,
      directory: this.#directory,
      temporaryPath: this.#pathOf(`tmp${suffix}`),
      path: this.#pathOf(databaseFileName(index)),
      log: this.#log,
      failpoint: this.#options.failpoint,
      clock: this.#options.clock,
      meter: this.#options.meter,
    });
  }

  /** Path of the database received for the snapshot at `index`. Throws SnapError. */
  databasePath(index: number): string {
    const path = this.#pathOf(databaseFileName(index));
    if (existsOn(this.#disk, path)) return path;
    this.#log.warn("failed to find [SNAPSHOT-INDEX].snap.db", {
      "snapshot-index": index,
      "snapshot-file-path": path,
    });
    throw new SnapError("snap: snapshot file doesn't exist");
  }

  /** Protects the database of `index` from release and purge, until it is installed. */
  pinDatabase(index: number): void {
    this.#pinned.add(index);
  }

  unpinDatabase(index: number): void {
    this.#pinned.delete(index);
  }

  /** Removes the received databases older than the snapshot at `index`. */
  releaseDatabases(index: number): void {
    for (const name of this.#disk.readdir(this.#directory)) {
      const own = databaseFileIndex(name);
      if (own === undefined || own >= index || this.#pinned.has(own)) continue;
      const path = this.#pathOf(name);
      this.#log.info("found orphaned .snap.db file; deleting", { path });
      this.#removeOrTell(path, "failed to remove orphaned .snap.db file");
    }
  }

  /**
   * Keeps the newest `max` `.snap` files and the newest `max` databases; 0 keeps all. Returns the
   * removed names. Throws DiskError.
   */
  purge(max: number): string[] {
    assert(max >= 0, "a number of files to keep");
    if (max === 0) return [];
    const names = this.#disk.readdir(this.#directory);
    const removed: string[] = [];
    for (const suffix of ["snap.db", "snap"]) {
      const own = names.filter((name) => name.endsWith(suffix));
      for (const name of own.slice(0, Math.max(0, own.length - max))) {
        if (this.#pinned.has(databaseFileIndex(name) ?? -1)) break;
        this.#disk.unlink(this.#pathOf(name));
        this.#log.info("purged", { path: this.#pathOf(name) });
        removed.push(name);
      }
    }
    return removed;
  }

  /** Removes the files of interrupted transfers. Call it at a member's start. */
  removeTemporary(): void {
    for (const name of this.#disk.readdir(this.#directory)) {
      if (name.startsWith("tmp")) this.#disk.rmtree(this.#pathOf(name));
    }
  }

  #removeOrTell(path: string, words: string): void {
    try {
      unlinkIfThere(this.#disk, path);
    } catch (error) {
      this.#log.error(words, { path, error });
    }
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`;
  }
}

// One `.snap` file: a raft snapshot under its checksum (etcdserver/api/snap/snapshotter.go).

const hex16 = (value: number): string => value.toString(16).padStart(16, "0");

const snapFileName = (term: number, index: number): string => `${hex16(term)}-${hex16(index)}.snap`;

const databaseFileName = (index: number): string => `${hex16(index)}.snap.db`;

/** Undefined when the name is not one of a received database. */
function databaseFileIndex(name: string): number | undefined {
  const found = /^([0-9a-f]{1,16})\.snap\.db$/i.exec(name);
  return found === null ? undefined : Number.parseInt(found[1]!, 16);
}

export function encodeSnapFile(snapshot: Snapshot): Uint8Array {
  const data = encodeSnapshot(snapshot);
  return encodeSnapSnapshot({ crc: crc32c(0, data), data });
}

// Receives the database of another member. The file is named `tmp…` until it is durable, and then
// `<index>.snap.db` (etcdserver/api/snap/db.go SaveDBFrom).
interface DatabaseReceiverOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly temporaryPath: string;
  readonly path: string;
  readonly log: Log;
  readonly failpoint: Failpoint | undefined;
  readonly clock: Clock;
  readonly meter: SnapMeter | undefined;
}

/** Syncing during the transfer keeps the final sync short. */
const syncEveryBytes = 32 * 1024 * 1024;

/** Writes one received database. Each call must wait for the `done` of the previous one. */
export class DatabaseReceiver {
  readonly #options: DatabaseReceiverOptions;
  readonly #file: DiskFile;
  #received = 0;
  /** The bytes covered by the syncs started so far. */
  #synced = 0;
  #isSyncing = false;
  /** Remembered because the disk reports a failed sync only once. */
  #syncFailure: Error | undefined;
  #whenSynced: (() => void) | undefined;
  #over = false;
  readonly #startMs: number;

  constructor(options: DatabaseReceiverOptions) {
    this.#options = options;
    this.#startMs = options.clock.nowMs();
    this.#file = options.disk.open(options.temporaryPath, { create: true, exclusive: true });
  }

  /** Appends `bytes`, which must not change until `done`. After an error, only `abort` may be called. */
  write(bytes: Uint8Array, done: Synced): void {
    assert(!this.#over, "a finished database takes no more bytes");
    const position = this.#received;
    this.#received += bytes.length;
    this.#file.writeInBackground(bytes, position, (error) => {
      if (error === undefined) this.#syncMeanwhile(position + bytes.length);
      done(error ?? this.#syncFailure);
    });
  }

  #syncMeanwhile(written: number): void {
    if (this.#isSyncing || written - this.#synced < syncEveryBytes) return;
    this.#synced = written;
    this.#isSyncing = true;
    this.#file.sync((error) => {
      this.#isSyncing = false;
      this.#syncFailure ??= error;
      this.#whenSynced?.();
    });
  }

  /** Calls `next` when no sync is under way. */
  #afterSync(next: () => void): void {
    if (this.#isSyncing) this.#whenSynced = next;
    else next();
  }

  /**
   * Makes the database durable under its final name. An existing file is kept, but its directory is
   * synced, because an earlier attempt may have died before that. An error leaves no file behind, unless
   * the directory sync failed.
   */
  finish(done: Synced): void {
    assert(!this.#over, "a database is finished once");
    this.#over = true;
    const { clock, meter } = this.#options;
    const writtenMs = clock.nowMs();
    const synced: Synced = (error = this.#syncFailure) => {
      this.#file.close();
      if (error !== undefined) return this.#failed(error, done);
      meter?.syncedDatabase((clock.nowMs() - writtenMs) / 1000);
      meter?.savedDatabase((clock.nowMs() - this.#startMs) / 1000);
      this.#name(done);
    };
    this.#afterSync(() => this.#file.sync(synced));
  }

  /** Aborts the transfer, and removes the temporary file. */
  abort(): void {
    this.#over = true;
    unlinkIfThere(this.#options.disk, this.#options.temporaryPath);
    this.#afterSync(() => this.#file.close());
  }

  #name(done: Synced): void {
    const { disk, directory, temporaryPath, path, failpoint } = this.#options;
    try {
      if (existsOn(disk, path)) disk.unlink(temporaryPath);
      else {
        disk.rename(temporaryPath, path);
        failpoint?.("snapDBRenameBeforeDirSync");
      }
      const planted = failpoint?.("snapDBDirSyncError");
      if (typeof planted === "string") throw new Error(planted);
    } catch (error) {
      this.#failed(error as Error, done);
      return;
    }
    disk.syncDirectory(directory, (error) => {
      const fields = { path, bytes: this.#received };
      if (error === undefined) this.#options.log.info("saved database snapshot to disk", fields);
      else this.#warn(error);
      done(error);
    });
  }

  #failed(error: Error, done: Synced): void {
    this.#warn(error);
    try {
      unlinkIfThere(this.#options.disk, this.#options.temporaryPath);
    } catch {
      // The first error is the one to report; the next start removes the file.
    }
    done(error);
  }

  #warn(error: Error): void {
    this.#options.log.warn("failed to save database snapshot", { path: this.#options.path, error });
  }
}

// Durations of snapshot work, for the metrics.
/** Receives durations, in seconds. */
interface SnapMeter {
  encodedSnap(seconds: number): void;
  syncedSnap(seconds: number): void;
  savedSnap(seconds: number): void;
  /** Records the time of a received database's sync, and of its whole transfer. */
  syncedDatabase(seconds: number): void;
  savedDatabase(seconds: number): void;
}
