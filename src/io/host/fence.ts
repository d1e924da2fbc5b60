// A clock and a disk that can be revoked. To the code that uses them, `close` looks like the end of the
// process: its files and locks are released, and no callback runs. The real process continues.
import type { Clock } from "./clock.ts";
import { DiskError } from "./disk-error.ts";
import type { Disk, DiskFile, DiskLock } from "./disk.ts";

export class Fence {
  readonly #releases = new Set<() => void>();
  #isClosed = false;

  get isClosed(): boolean {
    return this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
    for (const release of this.#releases) release();
  }

  clock(clock: Clock): Clock {
    return {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs(),
      after: (ms, fn) => clock.after(ms, this.#guarded<void>(fn)),
      soon: (fn) => clock.soon(this.#guarded<void>(fn)),
      later: (fn) => clock.later(this.#guarded<void>(fn)),
    };
  }

  disk(disk: Disk): Disk {
    const at = (path: string): Disk => {
      if (this.#isClosed) throw new DiskError("open", path, "ENODEV");
      return disk;
    };
    return {
      open: (path, options) => this.#file(at(path).open(path, options)),
      rename: (from, to) => at(from).rename(from, to),
      unlink: (path) => at(path).unlink(path),
      mkdir: (path, mode) => at(path).mkdir(path, mode),
      rmtree: (path) => at(path).rmtree(path),
      readdir: (path) => disk.readdir(path),
      stat: (path) => disk.stat(path),
      syncDirectory: (path, done) => disk.syncDirectory(path, this.#guarded(done)),
      syncDirectoryNow: (path) => disk.syncDirectoryNow(path),
      freeBytes: (path) => disk.freeBytes(path),
      tryLock: (path, mode) => this.#lock(at(path).tryLock(path, mode)),
    };
  }

  /** The callback during which the fence closes may throw as it unwinds. That error is dropped. */
  #guarded<Value>(callback: (value: Value) => void): (value: Value) => void {
    return (value) => {
      try {
        if (!this.#isClosed) callback(value);
      } catch (error) {
        if (!this.#isClosed) throw error;
      }
    };
  }

  #held(release: () => void): () => void {
    const once = (): void => {
      if (this.#releases.delete(once)) release();
    };
    this.#releases.add(once);
    return once;
  }

  #lock(lock: DiskLock | undefined): DiskLock | undefined {
    return lock && { release: this.#held(() => lock.release()) };
  }

  #file(file: DiskFile): DiskFile {
    return {
      path: file.path,
      readInto: (target, start, length, position) => file.readInto(target, start, length, position),
      readCached: file.readCached?.bind(file),
      prefetch:
        file.prefetch && ((extents, done) => file.prefetch!(extents, this.#guarded<void>(done))),
      write: (bytes, position) => file.write(bytes, position),
      writeInBackground: (bytes, at, done) =>
        file.writeInBackground(bytes, at, this.#guarded(done)),
      sync: (done) => file.sync(this.#guarded(done)),
      syncNow: () => file.syncNow(),
      truncate: (size) => file.truncate(size),
      truncateInBackground: (size, done) => file.truncateInBackground(size, this.#guarded(done)),
      size: () => file.size(),
      allocatedBytes: () => file.allocatedBytes(),
      allocate: (size) => file.allocate(size),
      close: this.#held(() => file.close()),
    };
  }
}
