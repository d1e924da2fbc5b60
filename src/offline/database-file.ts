// Opens the database of a stopped member, or says why the file is not one.
import { setTimeout as pause } from "node:timers/promises";
import { emptyBytes, InvariantError, ownBytes } from "../base/index.ts";
import { type Backend, type BucketName, mainOfKey } from "../core/mvcc/index.ts";
import { type BackendOptions, FileBackend } from "../io/backend/index.ts";
import {
  CorruptFileError,
  Database,
  type DatabaseOptions,
  InvalidDatabaseError,
} from "../io/bbolt/index.ts";
import { type Disk, isDiskError } from "../io/host/index.ts";
import { checkFileType, UnusableFileError } from "./foreign-file.ts";

/** The pause between attempts to get the lock; bbolt uses the same. */
const lockRetryMs = 50;

export interface LockOptions {
  /** How long to wait for the file's lock. Default: 10 s. 0 waits forever. */
  readonly lockTimeoutMs?: number | undefined;
}

export type DatabaseFileOptions = Pick<DatabaseOptions, "disk" | "path" | "readOnly" | "isLocked"> &
  LockOptions;

/** Throws DiskError or UnusableFileError; it never creates a missing file. */
export async function openDatabase(options: DatabaseFileOptions): Promise<Database> {
  checkFileType(options.disk, options.path);
  return whenUnlocked(options, () => withFileName(options.path, () => Database.open(options)));
}

/** Like `openDatabase`, with etcd's buckets. */
export async function openBackend(
  options: Omit<BackendOptions, "onFailure"> & LockOptions,
): Promise<FileBackend> {
  checkFileType(options.disk, options.path);
  // A failed commit is reported to its caller, and damage throws at the read.
  const onFailure = (): void => {};
  return whenUnlocked(options, () =>
    withFileName(options.path, () => FileBackend.open({ ...options, onFailure })),
  );
}

/** Runs `read`, and reports any damage with the file's name and offset. */
export function withFileName<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof InvalidDatabaseError) {
      throw new UnusableFileError(`${problemOf(error)}: ${path} is not an etcd database`);
    }
    // Damaged data can break an invariant, so here that does not indicate a bug.
    if (error instanceof CorruptFileError || error instanceof InvariantError) {
      const what =
        error instanceof InvariantError ? error.fact : error.message.replace(`${path}: `, "");
      throw new UnusableFileError(`${path} is damaged or truncated: ${what}`);
    }
    throw error;
  }
}

const problemOf = (error: Error): string =>
  error.message.slice(error.message.lastIndexOf(": ") + 2);

async function whenUnlocked<Opened>(
  { path, lockTimeoutMs = 10_000 }: LockOptions & { readonly path: string },
  open: () => Opened,
): Promise<Opened> {
  const startedMs = performance.now();
  for (;;) {
    try {
      return open();
    } catch (error) {
      if (!isDiskError(error, "EWOULDBLOCK")) throw error;
    }
    if (lockTimeoutMs > 0 && performance.now() - startedMs >= lockTimeoutMs) {
      throw new UnusableFileError(`timeout: ${path} is in use by another process`);
    }
    await pause(lockRetryMs);
  }
}

/** Clears a bucket of a database file, and finds its newest revision. */
export function clearBucket(backend: Backend, bucket: BucketName): void {
  const keys: Uint8Array[] = [];
  backend.visit(bucket, emptyBytes, undefined, (key) => keys.push(ownBytes(key)) > 0);
  for (const key of keys) backend.delete(bucket, key);
}

/** The revision of the last record; 0 when there is none. */
export async function newestRevision(disk: Disk, path: string): Promise<number> {
  const database = await openDatabase({ disk, path, readOnly: true });
  try {
    const { view } = database;
    const records = view.bucket("key");
    if (records === undefined) return 0;
    const cursor = view.cursor(records);
    return cursor.last() ? mainOfKey(cursor.key) : 0;
  } finally {
    database.close();
  }
}
