import type { Disk, Thresholds } from "../host/index.ts";
import type { CorruptFileError } from "./errors.ts";

export interface DatabaseOptions {
  readonly disk: Disk;
  readonly path: string;
  /** Opens the file read-only. It must exist. */
  readonly readOnly?: boolean;
  readonly thresholds?: Thresholds | undefined;
  /** Size of the page cache. Default: 64 MiB. */
  readonly cacheBytesMax?: number;
  /** Skips syncs, for tests and etcd's `--unsafe-no-fsync`. */
  readonly noSync?: boolean;
  /** Page size of a new file. Default: 4096. */
  readonly pageBytes?: number;
  /**
   * Appends all new pages instead of finding free ones, which would read the whole tree. Use it for
   * a few changes to a large file.
   */
  readonly onlyGrows?: boolean;
  /** The caller already has exclusive access, so the file is not locked again. */
  readonly isLocked?: boolean;
  /** Path of the file with page checksums. By default none is read or kept. */
  readonly sumsPath?: string | undefined;
  /** Called for a page that is unreadable or has a wrong checksum, before its read throws. */
  readonly onDamage?: ((error: CorruptFileError) => void) | undefined;
}
