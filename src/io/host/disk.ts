// The Disk port: files as a storage engine sees them. Nothing is durable until a sync has
// completed.
import { isDiskError } from "./disk-error.ts";

/**
 * Called once when the operation ends. After an error, the bytes that a sync covered may be lost,
 * and it must not be retried.
 */
export type Synced = (error: Error | undefined) => void;

export interface OpenOptions {
  /** Only reading is allowed. */
  readonly readOnly?: boolean;
  /** Makes the file when it is not there. */
  readonly create?: boolean;
  /** With `create`: fails with EEXIST when it is there. */
  readonly exclusive?: boolean;
  /** Truncates the file to zero bytes. */
  readonly truncate?: boolean;
  /** Permission bits of a new file, before the umask. Default: 0o600. */
  readonly mode?: number;
  /**
   * Locks this WAL segment against Go's etcd while it is open. Fails with EWOULDBLOCK if etcd holds
   * it.
   */
  readonly recordLock?: boolean;
}

export interface FileStat {
  /** Bytes. */
  readonly size: number;
  readonly isDirectory: boolean;
  /** The permission bits, with those for set-id and sticky. */
  readonly mode: number;
  /** Device and inode: equal for two paths exactly when they are one file. */
  readonly identity: string;
  /**
   * The inode's number, ctime and mtime, of which a copy can preserve only mtime. A disk in memory
   * has none.
   */
  readonly inode?: {
    readonly number: number;
    readonly changedWallMs: number;
    readonly modifiedWallMs: number;
  };
}

export interface Extent {
  readonly position: number;
  readonly length: number;
}

/**
 * A held lock. It is released by `release` or when the process exits. Releasing twice is harmless.
 */
export interface DiskLock {
  release(): void;
}

/** Paths are absolute or relative to the working directory. Every failure is a `DiskError`. */
export interface Disk {
  open(path: string, options?: OpenOptions): DiskFile;
  /** Replaces `to`. Durable after a sync of the directories it left and entered. */
  rename(from: string, to: string): void;
  unlink(path: string): void;
  /** Creates the directory and its parents, unless they exist. Default mode: 0o700. */
  mkdir(path: string, mode?: number): void;
  /** Removes the file or the whole tree. A missing path is not an error. */
  rmtree(path: string): void;
  /** Names in byte order. */
  readdir(path: string): string[];
  /** Undefined when nothing has that name. */
  stat(path: string): FileStat | undefined;
  /** Makes the names in a directory durable, off the calling thread. */
  syncDirectory(path: string, done: Synced): void;
  syncDirectoryNow(path: string): void;
  /** Bytes an unprivileged process may still allocate on the file system of `path`. */
  freeBytes(path: string): number;
  /**
   * Locks an existing file or directory. Returns undefined if it is already locked, even by this
   * process. Throws ENOLCK if locking is not available. See docs/adr/0008-file-locks.md.
   */
  tryLock(path: string, mode?: "exclusive" | "shared"): DiskLock | undefined;
}

/** One open file. Positions and sizes are bytes; there is no cursor. */
export interface DiskFile {
  readonly path: string;
  /** Fills target[targetStart, +length) from `position`; returns the bytes read, fewer at the end. */
  readInto(target: Uint8Array, targetStart: number, length: number, position: number): number;
  /**
   * Like `readInto`, but returns undefined instead of waiting for the disk. The target's bytes are then
   * undefined too. A disk has both this call and `prefetch`, or neither.
   */
  readonly readCached?:
    | ((...read: Parameters<DiskFile["readInto"]>) => number | undefined)
    | undefined;
  /**
   * Has the system load these bytes, off the calling thread, so that `readInto` need not wait for the
   * disk. Errors are left for that read to find. A disk in memory has no such call.
   */
  readonly prefetch?: ((extents: readonly Extent[], done: () => void) => void) | undefined;
  /** Writes all of `bytes` at `position` or throws; a hole before it reads as zeros. */
  write(bytes: Uint8Array, position: number): void;
  /** Like `write`, off the calling thread. `bytes` belongs to the disk until `done`. */
  writeInBackground(bytes: Uint8Array, position: number, done: Synced): void;
  /** fdatasync off the calling thread: covers every write that returned before the call. */
  sync(done: Synced): void;
  /** fdatasync on the calling thread. */
  syncNow(): void;
  /** Cuts the file or extends it with zeros. */
  truncate(size: number): void;
  /** Like `truncate`, off the calling thread. */
  truncateInBackground(size: number, done: Synced): void;
  size(): number;
  /** The bytes that the file takes on the disk. A sparse file takes fewer than its size. */
  allocatedBytes(): number;
  /** Extends the file to at least `size` bytes. The new part is sparse and reads as zeros. */
  allocate(size: number): void;
  /** Closes the descriptor; further calls fail. Closing twice is harmless. */
  close(): void;
}

/** Reads the whole file into a new array. */
export function readWholeFile(disk: Disk, path: string): Uint8Array {
  const file = disk.open(path, { readOnly: true });
  try {
    const bytes = new Uint8Array(file.size());
    const read = file.readInto(bytes, 0, bytes.length, 0);
    return read === bytes.length ? bytes : bytes.subarray(0, read);
  } finally {
    file.close();
  }
}

/** Creates or replaces the file in place and syncs it. The caller syncs the directory. */
export function writeWholeFile(disk: Disk, path: string, bytes: Uint8Array): void {
  const file = disk.open(path, { create: true, truncate: true, mode: 0o600 });
  try {
    file.write(bytes, 0);
    file.syncNow();
  } finally {
    file.close();
  }
}

export const existsOn = (disk: Disk, path: string): boolean => disk.stat(path) !== undefined;

/** Removes a file that may be gone already. */
export function unlinkIfThere(disk: Disk, path: string): void {
  try {
    disk.unlink(path);
  } catch (error) {
    if (!isDiskError(error, "ENOENT")) throw error;
  }
}

/** Like `dirname` of `node:path`, which the playground's browser lacks. A root is its own parent. */
export function parentDirectory(path: string, platform = globalThis.process?.platform): string {
  const slashed = platform === "win32" ? path.replaceAll("\\", "/") : path;
  const rootLength = (platform === "win32" ? /^([a-z]:)?\/?/i : /^\/?/).exec(slashed)![0].length;
  const cut = slashed.replace(/\/+$/, "").lastIndexOf("/");
  return path.slice(0, Math.max(cut, rootLength)) || ".";
}

/** Resolves or rejects when `begin` calls `done`. */
export const settled = (begin: (done: Synced) => void): Promise<void> =>
  new Promise((resolve, reject) => {
    begin((error) => (error === undefined ? resolve() : reject(error)));
  });
