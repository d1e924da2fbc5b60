// Errors of the Disk port.
import { errnoTexts, InvariantError } from "../../base/index.ts";

/**
 * A failed disk operation. `message` has the form of Go's PathError: `open /a/b: no such file or
 * directory`.
 */
export class DiskError extends Error {
  override readonly name = "DiskError";
  /** The errno's name, as `ENOSPC`. */
  readonly code: string;
  readonly operation: string;
  readonly path: string;

  constructor(operation: string, path: string, code: string, cause?: unknown) {
    super(`${operation} ${path}: ${errnoTexts[code] ?? code}`, { cause });
    this.code = code;
    this.operation = operation;
    this.path = path;
  }
}

/** Whether `error` is a DiskError with that errno. */
export const isDiskError = (error: unknown, code: string): boolean =>
  error instanceof DiskError && error.code === code;

/** Whether the disk is full or this user's quota is used up. */
export const isOutOfSpace = (error: unknown): boolean =>
  isDiskError(error, "ENOSPC") || isDiskError(error, "EDQUOT");

/**
 * Converts an error of node:fs into a DiskError.
 * @throws InvariantError, because a bug must not look like a damaged disk.
 */
export function asDiskError(operation: string, path: string, error: unknown): DiskError {
  if (error instanceof InvariantError) throw error;
  if (error instanceof DiskError) return error;
  const code = (error as NodeJS.ErrnoException | undefined)?.code ?? "EIO";
  return new DiskError(operation, path, code, error);
}

/** Runs a call, and rethrows its error as a DiskError. */
export function withDiskError<Result>(operation: string, path: string, call: () => Result): Result {
  try {
    return call();
  } catch (error) {
    throw asDiskError(operation, path, error);
  }
}
