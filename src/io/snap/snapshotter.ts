// The snapshot directory of a member, `member/snap` (etcdserver/api/snap/snapshotter.go, db.go).
import { assert } from "../../base/index.ts";
import type { Snapshot } from "../../core/proto/index.ts";
import {
  type Disk,
  existsOn,
  type Failpoint,
  type Host,
  type Log,
  silentLog,
  type Synced,
  unlinkIfThere,
} from "../host/index.ts";
import { DatabaseReceiver } from "./database-receiver.ts";
import type { SnapMeter } from "./snap-meter.ts";
import { databaseFileIndex, databaseFileName, encodeSnapFile, snapFileName } from "./snap-file.ts";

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
  /**
   * The indexes of received databases that are waiting to be installed. They must not be removed
   * meanwhile (etcd issue 18055).
   */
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
    assert(max >= 0, "a number of files to keep", max);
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
      if (!name.startsWith("tmp")) continue;
      this.#removeOrTell(this.#pathOf(name), "failed to remove temp file(s) in snapshot directory");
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
