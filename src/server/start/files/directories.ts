// Creates the folders that a member needs, with etcd's warnings (fileutil.TouchDirAll).
import { dirname, join, resolve } from "node:path";
import { errorText } from "../../../base/index.ts";
import {
  type Disk,
  type FileStat,
  isDiskError,
  isOutOfSpace,
  type Log,
  unlinkIfThere,
} from "../../../io/host/index.ts";

/** Creates member/snap and its parents, and syncs them before any file is stored there. */
export function makeDirectories(dataDirectory: string, disk: Disk, log: Log): void {
  const member = join(dataDirectory, "member");
  const snap = join(member, "snap");
  const isMade = [dataDirectory, member, snap].map((directory) =>
    checkDirectory(directory, disk, log),
  );
  if (isMade[2]) return;
  const above = missingAbove(resolve(dataDirectory), disk);
  disk.mkdir(snap);
  for (const directory of [member, dataDirectory]) disk.syncDirectoryNow(directory);
  for (const made of above) syncIfPossible(dirname(made), disk);
}

/** The data directory and its parents, as far as they are missing. */
function missingAbove(directory: string, disk: Disk): string[] {
  if (disk.stat(directory) !== undefined) return [];
  const parent = dirname(directory);
  return parent === directory ? [] : [directory, ...missingAbove(parent, disk)];
}

/** A parent of the data directory may be inaccessible or may not support sync. */
function syncIfPossible(directory: string, disk: Disk): void {
  try {
    disk.syncDirectoryNow(directory);
  } catch (error) {
    if (!["EACCES", "EPERM", "EINVAL"].some((code) => isDiskError(error, code))) throw error;
  }
}

const privateMode = 0o700;

/** Returns whether the directory exists. Throws if it is not writable. */
function checkDirectory(directory: string, disk: Disk, log: Log): boolean {
  const found = disk.stat(directory);
  if (found === undefined) return false;
  // Windows has no permission bits.
  if ((found.mode & 0o777) !== privateMode && process.platform !== "win32") {
    const error =
      `directory ${JSON.stringify(directory)} exist, but the permission is "${modeText(found)}". ` +
      'The recommended permission is "-rwx------" to prevent possible unprivileged access to the data';
    log.warn("check file permission", { error });
  }
  const probe = join(directory, ".touch");
  try {
    disk.open(probe, { create: true }).close();
    // A second server may probe the same directory at the same moment.
    unlinkIfThere(disk, probe);
  } catch (error) {
    // A member handles a full disk itself, and still serves reads.
    if (isOutOfSpace(error)) return true;
    const why = errorText(error);
    throw new Error(`cannot access data directory: ${why}`, { cause: error });
  }
  return true;
}

/** Formats a mode like Go's FileMode: drwxr-xr-x, dgrwxrwxr-x. */
function modeText(found: FileStat): string {
  const marks = [
    found.isDirectory && "d",
    (found.mode & 0o4000) !== 0 && "u",
    (found.mode & 0o2000) !== 0 && "g",
    (found.mode & 0o1000) !== 0 && "t",
  ].filter((mark) => mark !== false);
  const bits = "rwxrwxrwx".replaceAll(/./g, (bit, at: number) =>
    (found.mode >> (8 - at)) & 1 ? bit : "-",
  );
  return (marks.join("") || "-") + bits;
}
