// Errors of the Disk port.

/** Go's text for each errno. etcd's messages end with it. */
const errnoTexts: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EBUSY: "device or resource busy",
  EDQUOT: "disk quota exceeded",
  EEXIST: "file exists",
  EFBIG: "file too large",
  EINVAL: "invalid argument",
  EIO: "input/output error",
  EISDIR: "is a directory",
  EMFILE: "too many open files",
  ENAMETOOLONG: "file name too long",
  ENFILE: "too many open files in system",
  ENODEV: "no such device",
  ENOENT: "no such file or directory",
  ENOLCK: "no locks available",
  ENOSPC: "no space left on device",
  ENOTDIR: "not a directory",
  ENOTEMPTY: "directory not empty",
  EPERM: "operation not permitted",
  EROFS: "read-only file system",
  EWOULDBLOCK: "resource temporarily unavailable",
  EXDEV: "invalid cross-device link",
};

/** A refused operation. `message` reads as Go's PathError: `open /a/b: no such file or directory`. */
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
