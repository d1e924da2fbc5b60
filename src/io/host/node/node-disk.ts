// The Disk port on node:fs. Slow calls, such as sync, run in the background.
import {
  closeSync,
  constants,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  unlinkSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { asDiskError, withDiskError } from "../disk-error.ts";
import type { Disk, DiskFile, DiskLock, FileStat, OpenOptions, Synced } from "../disk.ts";
import { freeingInBackground } from "./background-close.ts";
import { type BackgroundIo, poolIo } from "./background-io.ts";
import { NodeDiskFile } from "./node-disk-file.ts";
import { openWithRecordLock, tryLockPath } from "./node-lock.ts";
import { windowsDisk } from "./windows-disk.ts";

function flagsOf(options: OpenOptions): number {
  let flags = options.readOnly ? constants.O_RDONLY : constants.O_RDWR;
  if (options.create) flags |= constants.O_CREAT;
  if (options.exclusive) flags |= constants.O_EXCL;
  if (options.truncate) flags |= constants.O_TRUNC;
  return flags;
}

function statOf(path: string): FileStat | undefined {
  const found = withDiskError("stat", path, () => statSync(path, { throwIfNoEntry: false }));
  if (found === undefined) return undefined;
  return {
    size: found.size,
    isDirectory: found.isDirectory(),
    mode: found.mode & 0o7777,
    identity: `${found.dev}:${found.ino}`,
    inode: { number: found.ino, changedWallMs: found.ctimeMs, modifiedWallMs: found.mtimeMs },
  };
}

const isWindows = process.platform === "win32";
/** Windows flushes only handles that may write. */
const directoryAccess = isWindows ? constants.O_RDWR : constants.O_RDONLY;

/** Syncs a directory with fsync, because fdatasync does not cover its entries on every system. */
function syncDirectory(path: string, io: BackgroundIo, done: Synced): void {
  let descriptor: number;
  try {
    descriptor = openSync(path, directoryAccess);
  } catch (error) {
    queueMicrotask(() => done(asDiskError("open", path, error)));
    return;
  }
  io.fsync(descriptor, (error) => {
    io.close(descriptor, () => {});
    done(error ? asDiskError("sync", path, error) : undefined);
  });
}

function syncDirectoryNow(path: string): void {
  const descriptor = withDiskError("open", path, () => openSync(path, directoryAccess));
  try {
    withDiskError("sync", path, () => fsyncSync(descriptor));
  } finally {
    closeSync(descriptor);
  }
}

function byteOrder(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}

/** Node's recursive mkdir never returns below a folder that accepts no entries, such as /proc. */
function makeFolders(path: string, mode: number, hasMadeParent = false): void {
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return;
    const parent = dirname(path);
    const isParentMissing = (error as NodeJS.ErrnoException).code === "ENOENT" && parent !== path;
    if (hasMadeParent || !isParentMissing) throw error;
    makeFolders(parent, mode);
    makeFolders(path, mode, true);
  }
}

function openFile(path: string, io: BackgroundIo, options: OpenOptions = {}): DiskFile {
  const open = options.recordLock ? openWithRecordLock : openSync;
  const descriptor = withDiskError("open", path, () =>
    open(path, flagsOf(options), options.mode ?? 0o600),
  );
  return new NodeDiskFile(path, descriptor, io);
}

const posixDisk = (io: BackgroundIo): Disk => ({
  open: (path, options) => openFile(path, io, options),
  rename: (from, to) =>
    withDiskError("rename", from, () => freeingInBackground(to, io, () => renameSync(from, to))),
  unlink: (path) =>
    withDiskError("remove", path, () => freeingInBackground(path, io, () => unlinkSync(path))),
  mkdir: (path, mode = 0o700) => {
    withDiskError("mkdir", path, () => makeFolders(resolve(path), mode));
  },
  rmtree: (path) =>
    withDiskError("remove", path, () => rmSync(path, { recursive: true, force: true })),
  readdir: (path) => withDiskError("open", path, () => readdirSync(path)).toSorted(byteOrder),
  stat: statOf,
  syncDirectory: (path, done) => syncDirectory(path, io, done),
  syncDirectoryNow,
  freeBytes: (path) => {
    const system = withDiskError("statfs", path, () => statfsSync(path));
    return system.bavail * system.bsize;
  },
  tryLock: (path, mode = "exclusive"): DiskLock | undefined => tryLockPath(path, mode, io),
});

/** The machine's own files, with `io` for the slow calls. */
export const nodeDiskOn = (io: BackgroundIo): Disk =>
  isWindows ? windowsDisk(posixDisk(io)) : posixDisk(io);

/** The machine's own files. */
export const nodeDisk: Disk = nodeDiskOn(poolIo);
