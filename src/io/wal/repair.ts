// Truncates a torn write at the end of the last segment (server/storage/wal/repair.go). A member does this
// at most once per start.
import { RecordType } from "./record.ts";
import { type Disk, type DiskFile, isOutOfSpace, silentLog, unlinkIfThere } from "../host/index.ts";
import type { WalLocation } from "./read.ts";
import { RecordDecoder } from "./record-decoder.ts";
import { listSegments } from "./segment-name.ts";
import { readSyncedMark, type SyncedPosition } from "./synced-mark.ts";
import { isWalError, walErrors } from "./wal-error.ts";

/** The copy of a segment must leave this much space, which the member needs more. */
const spareBytes = 128 * 1024 * 1024;

/**
 * Truncates the last segment after its last valid record, and keeps a copy as `<name>.broken` if the
 * disk has room for it.
 * @throws WalError if another process has the lock, or if the damage is not at the end; DiskError
 */
export function repairWal(location: WalLocation): void {
  const log = location.log ?? silentLog;
  const { disk, directory } = location;
  let path = directory;
  const lock = disk.tryLock(directory);
  if (lock === undefined) throw walErrors.locked();
  let file: DiskFile | undefined;
  try {
    path = `${directory}/${listSegments(disk, directory, log).at(-1)!.name}`;
    log.info("repairing", { path });
    file = disk.open(path, { recordLock: true });
    const goodBytes = endOfGoodRecords(file, readSyncedMark(disk, directory));
    if (goodBytes === undefined) return log.info("repaired", { path, error: "EOF" });
    if (!keepBroken(disk, file, `${path}.broken`)) {
      log.warn("not enough disk space to keep a copy of the segment; repairing without one", {
        path,
      });
    }
    file.truncate(goodBytes);
    file.syncNow();
    log.info("repaired", { path, error: "unexpected EOF" });
  } catch (error) {
    log.warn("failed to repair", { path, error });
    throw error;
  } finally {
    file?.close();
    lock.release();
  }
}

/** Undefined when the file ends cleanly. */
function endOfGoodRecords(file: DiskFile, mark: SyncedPosition | undefined): number | undefined {
  const decoder = new RecordDecoder([file], mark);
  try {
    while (decoder.next()) if (decoder.type === RecordType.crc) decoder.acceptCrc();
    return undefined;
  } catch (error) {
    if (isWalError(error, "unexpectedEof")) return decoder.lastOffset;
    throw error;
  }
}

/** Returns false if the disk has no room for the copy. It never leaves a partial one. */
function keepBroken(disk: Disk, from: DiskFile, path: string): boolean {
  unlinkIfThere(disk, path);
  if (disk.freeBytes(from.path) < from.allocatedBytes() + spareBytes) return false;
  try {
    copySparse(disk, from, path);
    return true;
  } catch (error) {
    unlinkIfThere(disk, path);
    if (isOutOfSpace(error)) return false;
    throw error;
  }
}

/** Copies the file, and leaves its preallocated zeros as a hole. */
function copySparse(disk: Disk, from: DiskFile, path: string): void {
  const to = disk.open(path, { create: true, truncate: true });
  try {
    const size = from.size();
    const piece = new Uint8Array(1024 * 1024);
    for (let at = 0; at < size;) {
      const read = from.readInto(piece, 0, piece.length, at);
      if (read === 0) break;
      const bytes = piece.subarray(0, read);
      if (bytes.some((byte) => byte !== 0)) to.write(bytes, at);
      at += read;
    }
    to.allocate(size);
    to.syncNow();
  } finally {
    to.close();
  }
}
