// Receives the database of another member. The file is named `tmp…` until it is durable, and then
// `<index>.snap.db` (etcdserver/api/snap/db.go SaveDBFrom).
import { assert } from "../../base/index.ts";
import {
  type Clock,
  type Disk,
  type DiskFile,
  existsOn,
  type Failpoint,
  type Log,
  type Synced,
  unlinkIfThere,
} from "../host/index.ts";
import type { SnapMeter } from "./snap-meter.ts";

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
