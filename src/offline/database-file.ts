// Opening a database that no member serves, or telling why it cannot be one.
import { setTimeout as pause } from "node:timers/promises";
import { InvariantError } from "../base/index.ts";
import { type BackendOptions, FileBackend } from "../io/backend/index.ts";
import {
  CorruptFileError,
  Database,
  type DatabaseOptions,
  InvalidDatabaseError,
} from "../io/bbolt/index.ts";
import { isDiskError } from "../io/host/index.ts";
import { refuseForeign, UnusableFileError } from "./foreign-file.ts";

/** Between attempts to get a lock, as bbolt has it. */
const lockRetryMs = 50;

export interface LockPatience {
  /** How long to wait for the file's lock. Default: 10 s. 0 waits forever. */
  readonly lockTimeoutMs?: number | undefined;
}

export type DatabasePlace = Pick<DatabaseOptions, "disk" | "path" | "readOnly" | "isLocked"> &
  LockPatience;

/** Throws DiskError or UnusableFileError; a file that is not there is never made. */
export async function openDatabase(place: DatabasePlace): Promise<Database> {
  refuseForeign(place.disk, place.path);
  return whenUnlocked(place, () => named(place.path, () => Database.open(place)));
}

/** Like `openDatabase`, with etcd's buckets. */
export async function openBackend(
  options: Omit<BackendOptions, "onFailure"> & LockPatience,
): Promise<FileBackend> {
  refuseForeign(options.disk, options.path);
  // A failed commit is reported to its caller, and damage throws at the read.
  const onFailure = (): void => {};
  return whenUnlocked(options, () =>
    named(options.path, () => FileBackend.open({ ...options, onFailure })),
  );
}

/** Runs `read`, and reports any damage with the file's name and offset. */
export function named<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (error instanceof InvalidDatabaseError) {
      throw new UnusableFileError(`${problemOf(error)}: ${path} is not an etcd database`);
    }
    // What we know to be true of records is not true of damaged ones.
    if (error instanceof CorruptFileError || error instanceof InvariantError) {
      const what = error.message.replace(`${path}: `, "");
      throw new UnusableFileError(`${path} is damaged or cut short: ${what}`);
    }
    throw error;
  }
}

const problemOf = (error: Error): string =>
  error.message.slice(error.message.lastIndexOf(": ") + 2);

async function whenUnlocked<Opened>(
  { path, lockTimeoutMs = 10_000 }: LockPatience & { readonly path: string },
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
