import type { Disk } from "../io/host/index.ts";

const posix = (path: string): string => path.replace(/^[a-z]:/i, "").replaceAll("\\", "/");

/** Lets a disk that knows only "/" take the paths that `node:path` makes on Windows. */
export const withPosixPaths = (disk: Disk): Disk => ({
  open: (path, options) => disk.open(posix(path), options),
  rename: (from, to) => disk.rename(posix(from), posix(to)),
  unlink: (path) => disk.unlink(posix(path)),
  mkdir: (path, mode) => disk.mkdir(posix(path), mode),
  rmtree: (path) => disk.rmtree(posix(path)),
  readdir: (path) => disk.readdir(posix(path)),
  stat: (path) => disk.stat(posix(path)),
  syncDirectory: (path, done) => disk.syncDirectory(posix(path), done),
  syncDirectoryNow: (path) => disk.syncDirectoryNow(posix(path)),
  freeBytes: (path) => disk.freeBytes(posix(path)),
  tryLock: (path, mode) => disk.tryLock(posix(path), mode),
});
