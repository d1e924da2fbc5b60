// The kernel's file locks, of the kinds that bbolt and etcd take (docs/adr/0008-file-locks.md). An
// attempt either acquires the lock or finds that somebody else holds it. Every other outcome is an
// error.
import { closeSync, constants, openSync, statSync } from "node:fs";
import { errorText } from "../../../base/index.ts";
import { asDiskError, DiskError, withDiskError } from "../disk-error.ts";
import type { DiskLock } from "../disk.ts";
import { errorCodeOf, loadAddon } from "./addon.ts";
import { closeFile } from "./background-close.ts";
import type { BackgroundIo } from "./background-io.ts";

type LockMode = "exclusive" | "shared";

/** These systems take flock(2)'s lock in open(2), with flags that Node passes on but does not name. */
const locksAtOpen = ["darwin", "freebsd", "netbsd", "openbsd"].includes(process.platform);
const openLockFlags = {
  shared: 0x10 | constants.O_NONBLOCK,
  exclusive: 0x20 | constants.O_NONBLOCK,
};

/** Windows reports a lock violation, which libuv calls EBUSY. */
const heldCodes = new Set(["EAGAIN", "EBUSY"]);

/** Returns undefined if the path is locked already. Throws ENOLCK if it cannot be locked at all. */
export function tryLockPath(path: string, mode: LockMode, io: BackgroundIo): DiskLock | undefined {
  let descriptor = locksAtOpen ? openAndLock(path, mode) : openThenLock(path, mode);
  if (descriptor === undefined) return undefined;
  return {
    release: () => {
      if (descriptor !== undefined) closeFile(descriptor, io);
      descriptor = undefined;
    },
  };
}

/**
 * Opens a WAL segment with a shared lock, which conflicts with the exclusive one of Go's etcd.
 * Throws EWOULDBLOCK if etcd holds the file. Without the addon, only the database's lock keeps etcd out.
 */
export function openWithRecordLock(path: string, flags: number, mode: number): number {
  const held = (): DiskError => new DiskError("lock", path, "EWOULDBLOCK");
  let descriptor: number;
  try {
    descriptor = openSync(path, flags | (locksAtOpen ? openLockFlags.shared : 0), mode);
  } catch (error) {
    const failure = asDiskError("open", path, error);
    throw failure.code === "EAGAIN" ? held() : failure;
  }
  const addon = process.platform === "linux" ? loadAddon() : undefined;
  if (addon === undefined || addon instanceof Error) return descriptor;
  // etcd itself falls back to another kind of lock where the kernel lacks this one.
  if (errorCodeOf(addon.lockRecords(descriptor)) !== "EAGAIN") return descriptor;
  closeSync(descriptor);
  throw held();
}

/** NFS grants an exclusive lock only on a file that is open for writing. */
function accessFor(path: string, mode: LockMode): number {
  const isFile = withDiskError("open", path, () => statSync(path)).isFile();
  return isFile && mode === "exclusive" ? constants.O_RDWR : constants.O_RDONLY;
}

function openThenLock(path: string, mode: LockMode): number | undefined {
  const descriptor = withDiskError("open", path, () => openSync(path, accessFor(path, mode)));
  let isLocked = false;
  try {
    isLocked = lockDescriptor(descriptor, mode);
  } catch (error) {
    throw cannotLock(path, errorText(error));
  } finally {
    if (!isLocked) closeSync(descriptor);
  }
  return isLocked ? descriptor : undefined;
}

function lockDescriptor(descriptor: number, mode: LockMode): boolean {
  const addon = loadAddon();
  if (addon instanceof Error) return lockByProgram(descriptor, mode, addon);
  const code = errorCodeOf(addon.lockFile(descriptor, mode === "exclusive" ? 1 : 0));
  if (code === undefined || heldCodes.has(code)) return code === undefined;
  throw new Error(`the file system returned ${code}`);
}

/** The lock belongs to the open file, so it stays with this process after flock(1) has exited. */
function lockByProgram(descriptor: number, mode: LockMode, addonError: Error): boolean {
  const { status, error, stderr } = process
    .getBuiltinModule("node:child_process")
    .spawnSync("flock", ["-n", mode === "exclusive" ? "-x" : "-s", "3"], {
      stdio: ["ignore", "ignore", "pipe", descriptor],
      encoding: "utf8",
      timeout: 5_000,
    });
  // BusyBox exits with 1 for errors too, but it is silent only about a held lock.
  if (status === 0 || (status === 1 && stderr === "")) return status === 0;
  const failure = error?.message ?? `exit status ${status} ${stderr}`.trim();
  throw new Error(`${addonError.message}; and flock(1) failed: ${failure}`);
}

function openAndLock(path: string, mode: LockMode): number | undefined {
  const descriptor = tryOpenLocked(path, mode);
  if (descriptor === undefined) return undefined;
  // open(2) may ignore flags that it does not know, so prove that the lock excludes.
  const second = tryOpenLocked(path, "exclusive", constants.O_RDONLY);
  if (second === undefined) return descriptor;
  closeSync(second);
  closeSync(descriptor);
  throw cannotLock(path, "the file system ignores O_EXLOCK");
}

function tryOpenLocked(
  path: string,
  mode: LockMode,
  access = accessFor(path, mode),
): number | undefined {
  try {
    return openSync(path, access | openLockFlags[mode]);
  } catch (error) {
    const failure = asDiskError("open", path, error);
    if (failure.code === "EAGAIN") return undefined;
    // Node has no name for macOS's EOPNOTSUPP.
    const isUnsupported = failure.code === "ENOTSUP" || !/^E[A-Z]+$/.test(failure.code);
    throw isUnsupported ? cannotLock(path, `the file system returned ${failure.code}`) : failure;
  }
}

/** The error for a lock that could not be acquired although nobody else is known to hold it. */
export function cannotLock(path: string, reason: string): DiskError {
  const error = new DiskError("flock", path, "ENOLCK");
  error.message += ` (${reason}); refusing to continue, because a second writer would destroy the data`;
  return error;
}
