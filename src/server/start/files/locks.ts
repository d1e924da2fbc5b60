// Waits for the locks that keep two processes from using the same files.
import { join } from "node:path";
import type { Job } from "../../../base/index.ts";
import { type Disk, DiskError, type DiskLock, isDiskError } from "../../../io/host/index.ts";
import type { StartDeps } from "../start-deps.ts";

// etcd retries the lock every 50 ms, and logs the wait after ten seconds (etcdserver/storage OpenBackend).
const lockRetryMs = 50;
const lockWarningMs = 10_000;

/**
 * Waits for the lock of the data directory. The database's own lock is not enough: its file does not
 * exist at the first start, and a snapshot from the leader replaces it.
 */
export const lockingDataDirectory = (directory: string, deps: StartDeps): Job<DiskLock> =>
  whenUnlocked(() => takeLock(deps.host.disk, directory), join(directory, "member/snap/db"), deps);

/** Waits for the lock of a database file, which is the one that Go's etcd holds. */
export const lockingDatabase = (path: string, deps: StartDeps): Job<DiskLock> =>
  whenUnlocked(() => takeLock(deps.host.disk, path), path, deps);

function takeLock(disk: Disk, path: string): DiskLock {
  const taken = disk.tryLock(path);
  if (taken === undefined) throw new DiskError("flock", path, "EWOULDBLOCK");
  return taken;
}

export function* whenUnlocked<Opened>(
  open: () => Opened,
  path: string,
  { log, pause }: StartDeps,
): Job<Opened> {
  for (let waitedMs = 0; ; waitedMs += lockRetryMs) {
    try {
      return open();
    } catch (error) {
      if (!isDiskError(error, "EWOULDBLOCK")) throw error;
    }
    if (waitedMs === 0)
      log.warn("another process is using the data; waiting for the lock", { path });
    if (waitedMs === lockWarningMs) {
      log.info("db file is flocked by another process, or taking too long", { path });
    }
    yield pause(lockRetryMs);
  }
}
