// Migrates a database to the storage version of another etcd (etcdutl's migrate).
import { bytesFromLatin1, parseVersion, type Version } from "../../base/index.ts";
import { ClusterRecords } from "../../core/apply/index.ts";
import {
  decodeDowngradeVersionTestRequest,
  decodeInternalRaftRequest,
  type Entry,
  EntryType,
  legacyRequestOf,
  messageDescriptors,
} from "../../core/proto/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import type { Disk, Log } from "../../io/host/index.ts";
import { readWal, validSnapshotEntries, type WalLocation } from "../../io/wal/index.ts";
import { commitAll, type LockOptions, openBackend, withFileName } from "../database-file.ts";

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

// The oldest etcd that can read a log (storage/wal/version.go).

const requests = messageDescriptors["etcdserverpb.InternalRaftRequest"]!;
const sinceByCase = new Map(requests.fields.map(({ property, since }) => [property, since]));

/** Reads the entries after the newest snapshot. Throws DiskError and WalError. */
export function oldestReaderOf(options: WalLocation): StorageVersion | undefined {
  const newest = validSnapshotEntries(options).at(-1) ?? { index: 0, term: 0 };
  const { entries, snapshotFound } = readWal(options, newest);
  if (!snapshotFound) throw new Error("failed to read wal: wal: snapshot not found");
  let oldest: StorageVersion | undefined;
  for (const entry of entries) {
    for (const text of versionsIn(entry)) {
      const version = parseVersion(text);
      if (version === undefined) continue;
      if (oldest === undefined || isLess(oldest, version)) oldest = version;
    }
  }
  return oldest;
}

/** The fields inside requests all date from etcd 3.5 or earlier, so only the request's kind counts. */
function versionsIn({ type, data }: Entry): string[] {
  if (type !== EntryType.EntryNormal || data.length === 0) return [];
  // Logs of etcd 3.5 may hold v2 requests, which every version skips.
  if (legacyRequestOf(data) !== undefined) return [];
  const { request } = decodeInternalRaftRequest(data);
  if (request === undefined) return [];
  const since = `${sinceByCase.get(request.case)}.0`;
  if (request.case !== "downgradeVersionTest") return [since];
  return [since, decodeDowngradeVersionTestRequest(request.value).ver];
}

// Versions of the storage, and the steps between them (storage/schema/migration.go).
/** An etcd version. Only major and minor matter for files. */
export type StorageVersion = Version;

export const firstKnownVersion: StorageVersion = { major: 3, minor: 5, patch: 0 };
/** The first minor version whose database records its storage version. */
const firstNamedMinor = 6;
/** The newest minor version whose schema changes are known. */
const newestMinor = 7;

export const versionText = ({ major, minor, patch }: StorageVersion): string =>
  `${major}.${minor}.${patch}`;

export const isLess = (left: StorageVersion, right: StorageVersion): boolean =>
  (left.major - right.major || left.minor - right.minor || left.patch - right.patch) < 0;

/** Whether a database of this version records its storage version. */
const recordsItsVersion = ({ major, minor }: StorageVersion): boolean =>
  major > 3 || minor >= firstNamedMinor;

/** The versions that a migration passes, without the current one. Throws for an unknown version. */
export function stepsBetween(current: StorageVersion, target: StorageVersion): StorageVersion[] {
  if (current.major !== target.major) {
    throw new Error("changing major storage version is not supported");
  }
  const steps: StorageVersion[] = [];
  const direction = current.minor < target.minor ? 1 : -1;
  for (let { minor } = current; minor !== target.minor; minor += direction) {
    // The schema changes between two versions are listed under the higher one.
    const changed = { ...current, minor: direction > 0 ? minor + 1 : minor, patch: 0 };
    if (changed.minor < firstNamedMinor || changed.minor > newestMinor) {
      throw new Error(`version "${versionText(changed)}" is not supported`);
    }
    steps.push({ ...current, minor: minor + direction, patch: 0 });
  }
  return steps;
}
