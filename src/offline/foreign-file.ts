// Recognises, by their first bytes, files that users mistake for snapshots.
import { type Disk, DiskError } from "../io/host/index.ts";

/** A file that is not a database or a snapshot. The message names it and says why. */
export class UnusableFileError extends Error {
  override readonly name = "UnusableFileError";
}

interface ArchiveFormat {
  readonly at: number;
  readonly magic: readonly number[];
  readonly what: string;
  readonly remedy: string;
}

const archiveFormats: readonly ArchiveFormat[] = [
  { at: 0, magic: [0x1f, 0x8b], what: "compressed with gzip", remedy: "gunzip" },
  { at: 0, magic: [0x28, 0xb5, 0x2f, 0xfd], what: "compressed with zstd", remedy: "unzstd" },
  {
    at: 0,
    magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00],
    what: "compressed with xz",
    remedy: "unxz",
  },
  { at: 0, magic: [0x42, 0x5a, 0x68], what: "compressed with bzip2", remedy: "bunzip2" },
  { at: 0, magic: [0x04, 0x22, 0x4d, 0x18], what: "compressed with lz4", remedy: "unlz4" },
  { at: 0, magic: [0x50, 0x4b, 0x03, 0x04], what: "a zip archive", remedy: "unzip" },
  { at: 257, magic: [0x75, 0x73, 0x74, 0x61, 0x72], what: "a tar archive", remedy: "tar -xf" },
];

const headBytes = 512;

/**
 * Throws DiskError, naming `operation` as etcd does, when there is no such file. Throws
 * UnusableFileError when it is a directory, empty or compressed.
 */
export function checkFileType(disk: Disk, path: string, operation = "stat"): void {
  const found = disk.stat(path);
  if (found === undefined) throw new DiskError(operation, path, "ENOENT");
  if (found.isDirectory) {
    throw new UnusableFileError(`invalid database: ${path} is a directory, not a snapshot file`);
  }
  if (found.size === 0) throw new UnusableFileError(`invalid database: ${path} is empty`);
  const head = new Uint8Array(headBytes);
  const file = disk.open(path, { readOnly: true });
  try {
    file.readInto(head, 0, head.length, 0);
  } finally {
    file.close();
  }
  for (const { at, magic, what, remedy } of archiveFormats) {
    if (!magic.every((byte, offset) => head[at + offset] === byte)) continue;
    throw new UnusableFileError(
      `invalid database: ${path} is ${what}; unpack it first (${remedy} ${path})`,
    );
  }
}
