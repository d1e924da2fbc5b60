// Records how far the log is durable, in a *.tmp file that etcd ignores. Damage below the mark
// cannot be a torn write, so it is never truncated.
//
// A backup of a running member may copy the mark later than the log, so that the mark is ahead of
// it. A mark is therefore trusted only in the very file that the member wrote it to, and not in a
// copy.
import { crc32c } from "../../base/index.ts";
import {
  type Cancel,
  type Clock,
  type Disk,
  DiskError,
  type DiskFile,
  type FileStat,
  isOutOfSpace,
  unlinkIfThere,
} from "../host/index.ts";
import type { WalOptions } from "./wal-options.ts";

/** The log position up to which everything was synced. */
export interface SyncedPosition {
  /** Name of the segment. */
  readonly segment: string;
  readonly offset: number;
}

interface Mark extends SyncedPosition {
  /** The inode that the mark was written to. With the time, it tells the file from a copy. */
  readonly inode: number;
  readonly wallMs: number;
  /** The database had committed this transaction by then. */
  readonly databaseTxid: number;
}

const fileName = "synced.mark.tmp";
/** The mark alternates between two sectors, so a torn write leaves the other intact. */
const slotBytes = 512;
/**
 * How often the mark is synced. A power loss can set the mark back by this much, which only weakens
 * the protection.
 */
const syncIntervalMs = 1000;
/** The mark lags the log by this much, so that no write waits for it. */
const writeIntervalMs = 100;
/** A file that changed this long after its mark was written has been overwritten by another program. */
const changeDelayMsMax = 2 * syncIntervalMs;
/**
 * A write sets a file's ctime and mtime together, while `cp -a` sets mtime back. A larger
 * difference reveals a copy.
 */
const timesApartMsMax = 20;

export const markPath = (directory: string): string => `${directory}/${fileName}`;

export class SyncedMark {
  readonly #file: DiskFile;
  readonly #clock: Clock;
  readonly #inode: number;
  readonly #databaseTxid: WalOptions["databaseTxid"];
  readonly #onError: (error: Error) => void;
  /** The synced position that has not been written to the mark yet. */
  #ahead: SyncedPosition | undefined;
  #cancelWrite: Cancel | undefined;
  #slot = 0;
  #writtenMs = -Infinity;
  #syncedMs = -Infinity;
  #isSyncing = false;
  #isOver = false;

  private constructor(
    { disk, directory, clock, databaseTxid }: WalOptions,
    onError: (error: Error) => void,
  ) {
    if (readSyncedMark(disk, directory) === undefined) removeSyncedMark(disk, directory);
    this.#file = disk.open(markPath(directory), { create: true });
    this.#inode = disk.stat(markPath(directory))?.inode?.number ?? 0;
    this.#databaseTxid = databaseTxid;
    this.#clock = clock;
    this.#onError = onError;
  }

  /**
   * Returns undefined if the file cannot be opened; the log works without it. `onError` reports a failed
   * sync, because such a disk may lose other writes too.
   */
  static open(options: WalOptions, onError: (error: Error) => void): SyncedMark | undefined {
    try {
      return new SyncedMark(options, onError);
    } catch (error) {
      if (error instanceof DiskError) return undefined;
      throw error;
    }
  }

  /** The log is durable up to here. */
  advance(position: SyncedPosition): void {
    if (this.#isOver) return;
    this.#ahead = position;
    if (this.#cancelWrite !== undefined) return;
    const sinceMs = this.#clock.nowMs() - this.#writtenMs;
    if (sinceMs >= writeIntervalMs) this.#write();
    else
      this.#cancelWrite = this.#clock.after(writeIntervalMs - sinceMs, () => {
        this.#cancelWrite = undefined;
        this.#write();
      });
  }

  #write(): void {
    const position = this.#ahead;
    if (position === undefined || this.#isOver) return;
    this.#ahead = undefined;
    const nowMs = this.#clock.nowMs();
    this.#writtenMs = nowMs;
    this.#slot = 1 - this.#slot;
    const wallMs = Math.floor(this.#clock.wallMs());
    const mark = {
      ...position,
      inode: this.#inode,
      wallMs,
      databaseTxid: this.#databaseTxid?.() ?? 0,
    };
    try {
      this.#file.write(encodeMark(mark), this.#slot * slotBytes);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return this.#giveUp();
    }
    if (this.#isSyncing || nowMs - this.#syncedMs < syncIntervalMs) return;
    this.#syncedMs = nowMs;
    this.#isSyncing = true;
    this.#file.sync((error) => {
      this.#isSyncing = false;
      if (error === undefined || this.#isOver) return;
      this.#giveUp();
      if (!isOutOfSpace(error)) this.#onError(error);
    });
  }

  #giveUp(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#file.close();
  }

  close(): void {
    this.#cancelWrite?.();
    this.#write();
    this.#giveUp();
  }
}

const withSum = (text: string): string =>
  `${text} ${crc32c(0, Buffer.from(`${text} `, "latin1"), 0, text.length + 1).toString(16)}`;

/** The stored format has a checksum after the position, and another at the end. */
const lineOf = ({ segment, offset, inode, wallMs, databaseTxid }: Mark): string =>
  withSum(`${withSum(`${segment} ${offset}`)} ${inode} ${wallMs} ${databaseTxid}`);

const encodeMark = (mark: Mark): Buffer => Buffer.from(`${lineOf(mark)}\n`, "latin1");

function decodeMark(bytes: Uint8Array): Mark | undefined {
  const line = Buffer.from(bytes).toString("latin1").split("\n", 1)[0]!;
  const [segment = "", ...words] = line.split(" ");
  const [offset = 0, , inode = 0, wallMs = 0, databaseTxid = 0] = words.map(Number);
  const mark = { segment, offset, inode, wallMs, databaseTxid };
  return lineOf(mark) === line ? mark : undefined;
}

/**
 * Whether the file's inode or timestamps show that it is not the file that the mark was written to.
 */
const isCopy = (mark: Mark, { inode }: FileStat): boolean =>
  inode !== undefined &&
  (inode.number !== mark.inode ||
    inode.changedWallMs > mark.wallMs + changeDelayMsMax ||
    inode.changedWallMs > inode.modifiedWallMs + timesApartMsMax);

/** Returns undefined if the mark is missing, unreadable or a copy. */
export function readSyncedMark(disk: Disk, directory: string): Mark | undefined {
  const stat = disk.stat(markPath(directory));
  if (stat === undefined) return undefined;
  const mark = readLaterSlot(disk, markPath(directory));
  return mark === undefined || isCopy(mark, stat) ? undefined : mark;
}

/**
 * Removes a mark that proves nothing about this log. If the database is older than the mark says, a copy
 * was put back over the directory, or another program has run on it. Call it before the log is read.
 */
export function dropForeignMark(
  { disk, directory, log }: Pick<WalOptions, "disk" | "directory" | "log">,
  databaseTxid: number,
): void {
  const path = markPath(directory);
  if (disk.stat(path) === undefined) return;
  const mark = readSyncedMark(disk, directory);
  if (mark !== undefined && mark.databaseTxid <= databaseTxid) return;
  log?.info("the synced mark was not written for these files; reading the log by etcd's rules", {
    path,
  });
  removeSyncedMark(disk, directory);
}

function readLaterSlot(disk: Disk, path: string): Mark | undefined {
  const bytes = new Uint8Array(2 * slotBytes);
  try {
    const file = disk.open(path, { readOnly: true });
    try {
      file.readInto(bytes, 0, bytes.length, 0);
    } finally {
      file.close();
    }
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
  const first = decodeMark(bytes.subarray(0, slotBytes));
  const second = decodeMark(bytes.subarray(slotBytes));
  if (first === undefined || second === undefined) return first ?? second;
  return isBefore(first.segment, first.offset, second) ? second : first;
}

/** Whether a position lies before the mark. Segment names sort in log order. */
export const isBefore = (segment: string, offset: number, mark: SyncedPosition): boolean =>
  segment === mark.segment ? offset < mark.offset : segment < mark.segment;

/**
 * Removes the mark. A log that runs without syncs must do this, because an old mark may become
 * wrong.
 */
export function removeSyncedMark(disk: Disk, directory: string): void {
  unlinkIfThere(disk, markPath(directory));
}
