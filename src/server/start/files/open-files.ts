// Locks and checks the data directory, and opens the database.
import { join } from "node:path";
import type { Job } from "../../../base/index.ts";
import type { DiskLock } from "../../../io/host/index.ts";
import { Snapshotter, type StoredMembership } from "../../../io/snap/index.ts";
import type { Autopilot } from "../../extensions/autopilot/index.ts";
import { makeDirectories } from "./directories.ts";
import { lockingDataDirectory } from "./locks.ts";
import { checkingOldDirectory } from "./old-directory.ts";
import { type OpenedBackend, openingBackend } from "./open-backend.ts";
import { checkRestoredLog } from "./restored-log.ts";
import type { StartDeps } from "../start-deps.ts";

export interface MemberFiles {
  readonly backend: OpenedBackend;
  readonly snapshotter: Snapshotter;
  /**
   * The true members, if the directory comes from etcd 3.5, whose database can list the wrong ones.
   * They replace the database's list.
   */
  readonly correction: StoredMembership | undefined;
  readonly directoryLock: DiskLock;
}

/**
 * Lets the autopilot read the member's files. It may move them, so the caller holds the returned
 * lock until the member is admitted.
 *
 * Returns undefined if the member had left its cluster, and its files have just been set aside. What
 * was read from them is then stale, so the caller must end this run, which releases the lock.
 */
export function* openingAutopilot(
  deps: StartDeps,
  autopilot: Autopilot,
): Job<DiskLock | undefined> {
  const { config, host, log } = deps;
  makeDirectories(config.dataDirectory, host.disk, log);
  const lock = yield* lockingDataDirectory(config.dataDirectory, deps);
  checkRestoredLog(config, host.disk);
  return autopilot.open() ? lock : undefined;
}

export function* openingFiles(deps: StartDeps): Job<MemberFiles> {
  const { config, host, log, meter, failpoint } = deps;
  makeDirectories(config.dataDirectory, host.disk, log);
  const directoryLock = yield* lockingDataDirectory(config.dataDirectory, deps);
  // The autopilot has checked this, before it could set the database aside.
  if (config.autopilot === undefined) checkRestoredLog(config, host.disk);
  const correction = yield* checkingOldDirectory(deps);
  const directory = join(config.dataDirectory, "member", "snap");
  const snapshotter = new Snapshotter({
    ...host,
    log,
    directory,
    failpoint,
    meter,
  });
  const backend = yield* openingBackend(join(directory, "db"), deps, snapshotter);
  snapshotter.removeTemporary();
  return { backend, snapshotter, correction, directoryLock };
}
