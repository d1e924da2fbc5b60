// Creates and locks a database file, and finds its current meta page.
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  parentDirectory,
} from "../host/index.ts";
import { InvalidDatabaseError, type MetaProblem } from "./errors.ts";
import {
  decodeAuthorsStamp,
  decodeMeta,
  decodeStamp,
  encodeMeta,
  type Meta,
  metaBytes,
  stampEnd,
  type StampKind,
} from "./format/meta.ts";
import { pageFlag, wordsOf, writePageHeader } from "./format/page.ts";

/** Where the second meta page may begin, page sizes being powers of two (bbolt/db.go). */
const pageBytesTried = Array.from({ length: 7 }, (_, shift) => 1024 << shift);

/**
 * Returns the newest valid meta page. If neither is valid, throws InvalidDatabaseError with the
 * first one's problem, as bbolt does.
 */
export function readMeta(file: DiskFile): Meta {
  const found = metaAt(file, 0);
  if (typeof found !== "string") {
    const other = metaAt(file, found.pageBytes);
    return typeof other !== "string" && other.txid > found.txid ? other : found;
  }
  for (const position of pageBytesTried) {
    const other = metaAt(file, position);
    if (typeof other !== "string" && other.pageBytes === position) return other;
  }
  throw new InvalidDatabaseError(file.path, found);
}

function metaAt(file: DiskFile, position: number): Meta | MetaProblem {
  const page = Buffer.alloc(metaBytes);
  const got = file.readInto(page, 0, metaBytes, position);
  return got < metaBytes ? "invalid database" : decodeMeta(page);
}

/** Returns the value stamped on the current meta page, if there is one. */
export const readStamp = (file: DiskFile, kind: StampKind, meta: Meta): number | undefined =>
  decodeStamp(readStamps(file, meta), kind, meta.txid);

export const readAuthorsStamp = (file: DiskFile, meta: Meta): Uint8Array | undefined =>
  decodeAuthorsStamp(readStamps(file, meta), meta.txid);

/** Reads the current meta page up to the end of its stamps. */
function readStamps(file: DiskFile, { txid, pageBytes }: Meta): Uint8Array {
  const page = Buffer.alloc(stampEnd);
  return page.subarray(0, file.readInto(page, 0, page.length, (txid % 2) * pageBytes));
}

/**
 * Creates a database atomically and durably, by renaming a temporary file. The temporary name
 * matches `db.tmp…`, which etcd 3.6 removes at startup.
 */
export function createDatabaseFile(disk: Disk, path: string, pageBytes: number): void {
  const temporary = `${path}.tmp.new`;
  const file = disk.open(temporary, { create: true, truncate: true });
  try {
    file.write(freshPages(pageBytes), 0);
    file.syncNow();
  } finally {
    file.close();
  }
  // Go's etcd may have created the file during the sync. Replacing it would take its lock away.
  if ((disk.stat(path)?.size ?? 0) > 0) return disk.unlink(temporary);
  disk.rename(temporary, path);
  disk.syncDirectoryNow(parentDirectory(path));
}

/** Two metas, an empty freelist, an empty root bucket (bbolt/db.go, `init`). */
function freshPages(pageBytes: number): Buffer {
  const pages = Buffer.alloc(4 * pageBytes);
  for (const txid of [0, 1]) {
    const page = pages.subarray(txid * pageBytes, (txid + 1) * pageBytes);
    encodeMeta(page, { pageBytes, root: 3, sequence: 0, freelist: 2, highWater: 4, txid });
  }
  const words = wordsOf(pages);
  writePageHeader(words, 2 * pageBytes, 2, pageFlag.freelist, 0, 0);
  writePageHeader(words, 3 * pageBytes, 3, pageFlag.leaf, 0, 0);
  return pages;
}

/** bbolt takes a lock on the file itself, shared by readers (bbolt/bolt_unix.go). */
export function takeLock(disk: Disk, path: string, readOnly: boolean): DiskLock {
  const lock = disk.tryLock(path, readOnly ? "shared" : "exclusive");
  if (lock === undefined) throw new DiskError("flock", path, "EWOULDBLOCK");
  return lock;
}
