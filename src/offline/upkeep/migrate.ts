// Migrates a database to the storage version of another etcd (etcdutl's migrate).
import { bytesFromLatin1, parseVersion } from "../../base/index.ts";
import { ClusterRecords } from "../../core/apply/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import type { Disk, Log } from "../../io/host/index.ts";
import { type LockOptions, openBackend, withFileName } from "../database-file.ts";
import { commitAll } from "../durability.ts";
import {
  isLess,
  recordsItsVersion,
  stepsBetween,
  type StorageVersion,
  versionText,
} from "./storage-version.ts";
import { oldestReaderOf } from "./log-version.ts";

export interface MigrateOptions extends LockOptions {
  readonly disk: Disk;
  readonly log: Log;
  readonly dataDirectory: string;
  readonly target: StorageVersion;
  /** Set the version even if no migration is known, or the log holds newer entries. */
  readonly force: boolean;
}

const storageVersionKey = bytesFromLatin1("storageVersion");

/** Commits all steps together, or changes nothing. */
export async function migrateStorage(options: MigrateOptions): Promise<void> {
  const { log, target, dataDirectory } = options;
  const path = `${dataDirectory}/member/snap/db`;
  const backend = await openBackend({ ...options, path });
  try {
    const current = withFileName(path, () =>
      parseVersion(new ClusterRecords(backend).storageVersion() ?? ""),
    );
    if (current === undefined) {
      log.error(
        "failed to detect storage version. Please make sure you are using data dir from etcd v3.5 and older",
      );
      throw new Error("missing term information");
    }
    if (versionText(current) === versionText(target)) {
      log.info("storage version up-to-date", { "storage-version": shortText(target) });
      return;
    }
    const oldestReader = readLog(options);
    try {
      migrate(backend, current, options, oldestReader);
    } catch (error) {
      if (!options.force) throw error;
      log.info("normal migrate failed, trying with force", { error });
      force(backend, options);
    }
    await commitAll(backend);
  } finally {
    backend.close();
  }
}

function readLog({ disk, log, dataDirectory }: MigrateOptions): StorageVersion | undefined {
  try {
    return oldestReaderOf({ disk, directory: `${dataDirectory}/member/wal`, log });
  } catch (error) {
    log.error("Failed to finalize config", { error });
    throw error;
  }
}

function migrate(
  backend: FileBackend,
  current: StorageVersion,
  { log, target }: MigrateOptions,
  oldestReader: StorageVersion | undefined,
): void {
  const steps = planned(current, target);
  if (isLess(target, current) && oldestReader !== undefined && isLess(target, oldestReader)) {
    const versions = [target, oldestReader].map(versionText);
    throw new Error(
      "cannot downgrade storage, WAL contains newer entries, as the target version " +
        `(${versions[0]}) is lower than the version (${versions[1]}) detected from WAL logs`,
    );
  }
  for (const step of steps) {
    setVersion(backend, step);
    log.info("updated storage version", { "new-storage-version": versionText(step) });
  }
}

function planned(current: StorageVersion, target: StorageVersion): StorageVersion[] {
  try {
    return stepsBetween(current, target);
  } catch (error) {
    throw new Error(`cannot create migration plan: ${(error as Error).message}`, { cause: error });
  }
}

function force(backend: FileBackend, { log, target }: MigrateOptions): void {
  setVersion(backend, target);
  if (!recordsItsVersion(target)) log.warn("forcefully cleared storage version");
  else {
    log.warn("forcefully set storage version", { "storage-version": shortText(target) });
  }
}

function setVersion(backend: FileBackend, version: StorageVersion): void {
  if (recordsItsVersion(version))
    new ClusterRecords(backend).saveStorageVersion(versionText(version));
  else backend.delete("meta", storageVersionKey);
}

const shortText = ({ major, minor }: StorageVersion): string => `${major}.${minor}`;
