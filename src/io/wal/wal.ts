// The write-ahead log of a member, open for appending (server/storage/wal/wal.go).
import { assert } from "../../base/index.ts";
import {
  encodeWalSnapshot,
  type Entry,
  type HardState,
  type WalSnapshot,
} from "../../core/proto/index.ts";
import { DiskError, type DiskFile, type DiskLock, silentLog, type Synced } from "../host/index.ts";
import { LogWriter } from "./log-writer.ts";
import { isEmptyHardState, RecordType, segmentBytesDefault } from "./record.ts";
import type { RecordEncoder } from "./record-encoder.ts";
import { listSegments, parseSegmentName, segmentName, type SegmentName } from "./segment-name.ts";
import type { SyncedPosition } from "./synced-mark.ts";
import { WalError } from "./wal-error.ts";
import type { WalOptions } from "./wal-options.ts";

/** The end of an open log. */
export interface WalTail {
  readonly lock: DiskLock;
  /** The segments this log reads from or writes to, oldest first; purging leaves them alone. */
  readonly segments: readonly SegmentName[];
  readonly file: DiskFile;
  /** Where in `file` the next record goes. */
  readonly offset: number;
  readonly crc: number;
  readonly metadata: Uint8Array;
  readonly hardState: HardState;
  readonly lastIndex: number;
}

export interface SizedSegment extends SegmentName {
  readonly bytes: number;
}

/** Exceptions to the number of segments that `purge` keeps, as sequence numbers. */
export interface PurgeLimits {
  /** This segment and the later ones stay. */
  readonly keptSequence: number;
  /** This segment and the earlier ones go, even if they are among the kept ones. */
  readonly damagedSequence: number;
}

const noLimits: PurgeLimits = { keptSequence: Infinity, damagedSequence: -1 };

/**
 * An open log. All records appended during one sync share the next write and fdatasync. The first
 * failed write or sync is fatal for the log: every pending and later `done` gets that error, and no
 * sync is retried. With `waitsForSpace`, a write that finds the disk full is repeated instead.
 */
export class Wal {
  /** The size of the entries saved since the log was opened. */
  savedBytes = 0;
  readonly #options: WalOptions;
  readonly #segmentBytes: number;
  readonly #lock: DiskLock;
  readonly #metadata: Uint8Array;
  readonly #writer: LogWriter;
  #segments: SegmentName[];
  #hardState: HardState;
  #lastIndex: number;
  #closed = false;

  /** For `createWal` and `openWal`. */
  constructor(options: WalOptions, tail: WalTail) {
    this.#options = options;
    this.#segmentBytes = options.segmentBytes ?? segmentBytesDefault;
    this.#lock = tail.lock;
    this.#metadata = tail.metadata;
    this.#segments = [...tail.segments];
    this.#hardState = tail.hardState;
    this.#lastIndex = tail.lastIndex;
    this.#writer = new LogWriter(options, tail);
  }

  /** The error that ended the log, if one did. */
  get failure(): WalError | undefined {
    return this.#writer.failure;
  }

  /** Whether the log waits for disk space. Nothing is acknowledged meanwhile. */
  get isFull(): boolean {
    return this.#writer.isFull;
  }

  /** Index of the last entry or snapshot saved. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** The next record's offset in its segment, counting bytes that are not written yet. */
  get offset(): number {
    return this.#writer.position;
  }

  /** The end of the records that are durable. */
  get synced(): SyncedPosition {
    return this.#writer.synced;
  }

  /** The segments on disk, oldest first, including the released ones. None if they cannot be listed. */
  segments(): SizedSegment[] {
    const { disk, directory } = this.#options;
    try {
      return listSegments(disk, directory, silentLog).map((segment) => ({
        ...segment,
        bytes: disk.stat(`${directory}/${segment.name}`)?.size ?? 0,
      }));
    } catch (error) {
      if (error instanceof DiskError || error instanceof WalError) return [];
      throw error;
    }
  }

  /** Opens a segment for reading. */
  openSegment({ name }: SegmentName): DiskFile {
    return this.#options.disk.open(`${this.#options.directory}/${name}`, { readOnly: true });
  }

  /** The free space on the log's volume, or 0 if it cannot be measured. */
  freeBytes(): number {
    try {
      return this.#options.disk.freeBytes(this.#options.directory);
    } catch (error) {
      if (error instanceof DiskError) return 0;
      throw error;
    }
  }

  /**
   * Appends entries, then the hard state, and calls `done` when they are durable. A hard state that only
   * moves the commit index is not synced by itself.
   */
  save(hardState: HardState | undefined, entries: readonly Entry[], done: Synced): void {
    const state = hardState === undefined || isEmptyHardState(hardState) ? undefined : hardState;
    if (this.#refused(done)) return;
    const writer = this.#writer;
    const previous = this.#hardState;
    for (const entry of entries) {
      writer.encoder.appendEntry(entry);
      this.savedBytes += entry.data.length;
    }
    if (entries.length > 0) this.#lastIndex = entries[entries.length - 1]!.index;
    let mustSync = entries.length > 0;
    if (state !== undefined) {
      mustSync ||= state.vote !== previous.vote || state.term !== previous.term;
      writer.encoder.appendHardState(state);
      this.#hardState = { term: state.term, vote: state.vote, commit: state.commit };
    }
    if (writer.position >= this.#segmentBytes) this.#cut(done);
    else writer.submit(mustSync, done, entries.length);
  }

  /** Appends a snapshot record; `done` comes when it is durable. Throws on an invalid one. */
  saveSnapshot(snapshot: WalSnapshot, done: Synced): void {
    if (snapshot.confState === undefined && snapshot.index > 0) {
      throw new WalError(
        "invalidSnapshot",
        "Saved (not-initial) snapshot is missing ConfState: " +
          `index:${snapshot.index} term:${snapshot.term}`,
      );
    }
    if (this.#refused(done)) return;
    this.#writer.encoder.appendPayload(RecordType.snapshot, encodeWalSnapshot(snapshot));
    this.#lastIndex = Math.max(this.#lastIndex, snapshot.index);
    this.#writer.submit(true, done);
  }

  /** Makes everything saved so far durable, unsynced commits too. */
  sync(done: Synced): void {
    if (!this.#refused(done)) this.#writer.submit(true, done);
  }

  /**
   * Releases the segments that are not needed to read from `index` on: all before the newest one that
   * begins below it (ReleaseLockTo).
   */
  releaseLockTo(index: number): void {
    const at = this.#segments.findIndex((segment) => segment.index >= index);
    const smaller = at < 0 ? this.#segments.length - 1 : at - 1;
    if (smaller > 0) this.#segments = this.#segments.slice(smaller);
  }

  /**
   * Removes the oldest segments, as long as there are more than `max` and this log has released them; 0
   * keeps all. Returns the names removed.
   */
  purge(max: number, { keptSequence, damagedSequence } = noLimits): string[] {
    if (max === 0 || this.#closed) return [];
    const { disk, directory } = this.#options;
    const held = new Set(this.#segments.map(({ name }) => name));
    const names = disk.readdir(directory).filter((name) => name.endsWith("wal"));
    const removed: string[] = [];
    for (const [at, name] of names.entries()) {
      const sequence = parseSegmentName(name)?.sequence ?? 0;
      const isSurplus = at < names.length - max && sequence < keptSequence;
      // While a new segment is being written, the one before it may be released already.
      const isInUse = held.has(name) || name === this.synced.segment;
      if (isInUse || !(isSurplus || sequence <= damagedSequence)) break;
      disk.unlink(`${directory}/${name}`);
      this.#options.log?.info("purged", { path: `${directory}/${name}` });
      removed.push(name);
    }
    return removed;
  }

  /** Writes and syncs the waiting records, then closes the files. Later calls get an error. */
  close(done: Synced): void {
    if (this.#closed) {
      this.#writer.answer([done], undefined);
      return;
    }
    this.#closed = true;
    this.#writer.close((error) => {
      this.#lock.release();
      done(error);
    });
  }

  #refused(done: Synced): boolean {
    assert(!this.#closed, "a closed log is not written");
    const failure = this.#writer.failure;
    if (failure === undefined) return false;
    this.#writer.answer([done], failure);
    return true;
  }

  /** Ends the current segment. The next one begins with the checksum, the metadata and the hard state. */
  #cut(done: Synced): void {
    const last = this.#segments.at(-1)!;
    const next = segmentName(last.sequence + 1, this.#lastIndex + 1);
    this.#segments.push(next);
    this.#writer.cut(next, (encoder) => this.#encodeHead(encoder), done);
  }

  #encodeHead(encoder: RecordEncoder): void {
    encoder.appendCrc();
    encoder.appendPayload(RecordType.metadata, this.#metadata);
    if (!isEmptyHardState(this.#hardState)) encoder.appendHardState(this.#hardState);
  }
}
