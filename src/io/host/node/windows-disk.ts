// Adapts the Disk port to Windows, which locks no directories, replaces no open file, and renames no
// directory that contains an open file.
import { existsSync, renameSync, statSync, unlinkSync } from "node:fs";
import { resolve, sep } from "node:path";
import { DiskError, isDiskError, withDiskError } from "../disk-error.ts";
import type { Disk, DiskLock } from "../disk.ts";
import { errorCodeOf, loadAddon } from "./addon.ts";
import { cannotLock } from "./node-lock.ts";

interface FileLock {
  path: string;
  readonly mode: "exclusive" | "shared" | undefined;
  lock: DiskLock | undefined;
}

/** Wraps a disk that assumes POSIX's rules. */
export function windowsDisk(disk: Disk): Disk {
  const fileLocks = new Set<FileLock>();

  function lockFile(path: string, mode: FileLock["mode"]): DiskLock | undefined {
    const held: FileLock = { path: resolve(path), mode, lock: disk.tryLock(path, mode) };
    if (held.lock === undefined) return undefined;
    fileLocks.add(held);
    return {
      release: () => {
        fileLocks.delete(held);
        held.lock?.release();
      },
    };
  }

  /**
   * Our locks keep files open, so they are released and taken again. The rename fails if another process
   * has one open.
   */
  function renameDirectory(from: string, to: string): void {
    const prefix = resolve(from) + sep;
    const inside = [...fileLocks].filter(({ path }) => path.startsWith(prefix));
    for (const held of inside) held.lock?.release();
    try {
      disk.rename(from, to);
      for (const held of inside) held.path = resolve(to, held.path.slice(prefix.length));
    } finally {
      for (const held of inside) held.lock = disk.tryLock(held.path, held.mode);
    }
    const lost = inside.find(({ lock }) => lock === undefined);
    if (lost !== undefined) throw new DiskError("flock", lost.path, "EWOULDBLOCK");
  }

  const isDirectory = (path: string): boolean => disk.stat(path)?.isDirectory === true;
  return {
    ...disk,
    open: (path, options) => disk.open(recovered(path), options),
    stat: (path) => disk.stat(recovered(path)),
    unlink: (path) => disk.unlink(recovered(path)),
    rename: (from, to) =>
      isDirectory(from) ? renameDirectory(from, to) : replace(disk, recovered(from), recovered(to)),
    tryLock: (path, mode) => (isDirectory(path) ? lockDirectory(path) : lockFile(path, mode)),
  };
}

/** The mutex is named after the directory's identity, so the lock survives a rename. */
function lockDirectory(path: string): DiskLock | undefined {
  const addon = loadAddon();
  if (addon instanceof Error) throw cannotLock(path, addon.message);
  const { dev, ino } = withDiskError("stat", path, () => statSync(path, { bigint: true }));
  const handle = addon.createMutex(Buffer.from(`Global\\quorate-lock-${dev}-${ino}\0`));
  const code = errorCodeOf(handle);
  // A mutex that another user holds gives "access denied".
  if (code === "EEXIST" || code === "EPERM") return undefined;
  if (code !== undefined) throw cannotLock(path, `CreateMutex returned ${code}`);
  let isHeld = true;
  return {
    release: () => {
      if (isHeld) addon.closeHandle(handle);
      isHeld = false;
    },
  };
}

const asideOf = (path: string): string => `${path}.replaced`;

/** An open file can be renamed, so it moves aside first. `recovered` covers a crash in between. */
function replace(disk: Disk, from: string, to: string): void {
  try {
    return disk.rename(from, to);
  } catch (error) {
    if (!isDiskError(error, "EPERM") || disk.stat(to)?.isDirectory !== false) throw error;
  }
  disk.rename(to, asideOf(to));
  try {
    disk.rename(from, to);
  } finally {
    recovered(to);
  }
}

let discardedCount = 0;

/**
 * Completes an interrupted `replace` of this path, or undoes it if the new file never arrived.
 * Returns the path.
 */
function recovered(path: string): string {
  const aside = asideOf(path);
  if (!existsSync(aside)) return path;
  withDiskError("rename", aside, () => {
    if (!existsSync(path)) return renameSync(aside, path);
    // A deleted file may keep its name until it is closed, and the next `replace` needs that name.
    const discarded = `${path}.tmp.${process.pid}-${discardedCount++}`;
    renameSync(aside, discarded);
    unlinkSync(discarded);
  });
  return path;
}
