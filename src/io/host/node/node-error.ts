import { DiskError } from "../disk-error.ts";

/** Converts an error of node:fs into a DiskError. */
export function asDiskError(operation: string, path: string, error: unknown): DiskError {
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
