// Writes encoded records to the log's segment files, and syncs them.
//
// One write and sync runs at a time. Records that arrive meanwhile collect in the encoder and share
// the next one, so under load a single fdatasync acknowledges many saves.
//
// A batch normally stays in the encoder until it is written. It is "sealed", that is, taken out and
// queued, if it ends or begins a segment, or if it is large enough to be written in the background
// while the encoder accepts more.
import { assert, formatDuration, errorText } from "../../base/index.ts";
import { type Cancel, type DiskFile, isOutOfSpace, type Synced } from "../host/index.ts";
import { GroupCommit } from "./group-commit.ts";
import { RecordEncoder } from "./record-encoder.ts";
import { segmentBytesDefault } from "./record.ts";
import type { SegmentName } from "./segment-name.ts";
import { SpareSegment } from "./spare-segment.ts";
import { removeSyncedMark, SyncedMark, type SyncedPosition } from "./synced-mark.ts";
import { WalError } from "./wal-error.ts";
import type { WalOptions } from "./wal-options.ts";
import { writePieces, writePiecesInBackground } from "./write-pieces.ts";

/** Records that were taken out of the encoder, and their callbacks. They are written first. */
interface SealedBatch {
  readonly pieces: readonly Uint8Array[];
  readonly bytes: number;
  readonly waiting: Synced[];
  /** The name of the next segment, if these records end the current one. */
  readonly next: SegmentName | undefined;
}

/** A segment that keeps its temporary name until its first records are durable. */
interface UnnamedSegment {
  readonly temporaryPath: string;
  readonly path: string;
}

const slowSyncMs = 1000;
const spaceRetryMs = 500;
/** Larger writes run off the main thread. One of this size takes 0.1 ms, or 4 ms when memory is short. */
const largeWriteBytesDefault = 1024 * 1024;
const noWaiters: Synced[] = [];

export class LogWriter {
  readonly encoder: RecordEncoder;
  /** The end of the durable records. It is set before their callbacks are called. */
  synced: SyncedPosition;
  readonly #options: WalOptions;
  readonly #segmentBytes: number;
  readonly #isInline: boolean;
  readonly #group: GroupCommit;
  readonly #spare: SpareSegment;
  readonly #largeWriteBytes: number;
  #file: DiskFile;
  /** Where the next write to #file goes. */
  #offset: number;
  #unnamed: UnnamedSegment | undefined;
  #sealed: SealedBatch[] = [];
  #waiting: Synced[] = [];
  #mustSync = false;
  #busy = false;
  /** Whether a write is under way on another thread. */
  #isWritingInBackground = false;
  readonly #mark: SyncedMark | undefined;
  #failure: WalError | undefined;
  #closing: Synced | undefined;
  /** Set while a write waits for disk space. */
  #cancelRetry: Cancel | undefined;

  constructor(options: WalOptions, tail: { file: DiskFile; offset: number; crc: number }) {
    this.#options = options;
    this.#segmentBytes = options.segmentBytes ?? segmentBytesDefault;
    this.#isInline = options.syncing === "inline";
    this.#group = new GroupCommit(options.clock, () => this.flush());
    this.#spare = new SpareSegment(options.disk, options.directory, this.#segmentBytes);
    this.#file = tail.file;
    this.#offset = tail.offset;
    this.synced = this.#position();
    this.#largeWriteBytes = this.#isInline
      ? Infinity
      : (options.largeWriteBytes ?? largeWriteBytesDefault);
    this.encoder = new RecordEncoder(tail.crc, tail.offset, this.#largeWriteBytes);
    this.#prepareSpare();
    const { disk, directory } = options;
    if (options.unsafeNoFsync === true) removeSyncedMark(disk, directory);
    else if (options.keepsMark === true) {
      const failed = (error: unknown): void => this.#fail(error, noWaiters);
      this.#mark = SyncedMark.open(options, failed);
    }
  }

  /** Whether the last write hit a full disk and will be retried. */
  get isFull(): boolean {
    return this.#cancelRetry !== undefined;
  }

  get failure(): WalError | undefined {
    return this.#failure;
  }

  /** Where in its segment the next record will begin. */
  get position(): number {
    return this.encoder.position;
  }

  /**
   * Calls `done` when the encoder's records are durable. Without `mustSync`, they wait for the next
   * sync.
   */
  submit(mustSync: boolean, done: Synced, entries = 0): void {
    if (!mustSync && !this.#busy && this.#waiting.length === 0) {
      this.answer([done], undefined);
      return;
    }
    this.#waiting.push(done);
    if (mustSync) {
      this.#mustSync = true;
      this.#group.add(entries);
    }
    if (!this.#busy) this.flush();
  }

  /**
   * Ends the segment with the encoder's records, and begins `next` with the records that
   * `encodeHead` writes. No other records are written under the temporary name, because etcd reuses
   * such a file without clearing it.
   */
  cut(next: SegmentName, encodeHead: (encoder: RecordEncoder) => void, done: Synced): void {
    this.#waiting.push(done);
    this.#sealed.push(this.#seal(next));
    this.encoder.beginFile();
    encodeHead(this.encoder);
    this.#sealed.push(this.#seal(undefined));
    this.flush();
  }

  #seal(next: SegmentName | undefined): SealedBatch {
    const bytes = this.encoder.length;
    const sealed = { pieces: this.encoder.take(), bytes, waiting: this.#waiting, next };
    this.#waiting = [];
    this.#mustSync = false;
    return sealed;
  }

  /** Calls each `done`. Unless syncs are inline, that happens after the running call has returned. */
  answer(waiting: readonly Synced[], error: Error | undefined): void {
    if (waiting.length === 0) return;
    const call = (): void => {
      for (const done of waiting) done(error);
    };
    if (this.#isInline) call();
    else this.#options.clock.soon(call);
  }

  close(done: Synced): void {
    assert(this.#closing === undefined, "a log is closed once");
    this.#closing = done;
    if (this.isFull && !this.#isWritingInBackground) {
      this.#cancelRetry?.();
      this.#busy = false;
    }
    if (this.#failure !== undefined) this.#closeFiles();
    else {
      this.#mustSync = true;
      if (!this.#busy) this.flush();
    }
  }

  /** Starts the next write and sync, if one is needed. */
  flush(): void {
    if (this.#busy || this.#failure !== undefined) return;
    let sealed = this.#sealed.shift();
    if (sealed === undefined && !this.#mustSync) {
      const waiting = this.#waiting;
      if (waiting.length > 0) this.#waiting = [];
      this.answer(waiting, undefined);
      return;
    }
    const mayWait = sealed === undefined && !this.#closing;
    if (mayWait && this.#group.isDelaying) return;
    this.#group.syncStarted();
    this.#busy = true;
    if (sealed === undefined && this.encoder.length >= this.#largeWriteBytes) {
      sealed = this.#seal(undefined);
    }
    if (sealed !== undefined && sealed.bytes >= this.#largeWriteBytes) {
      this.#writeLarge(sealed);
      return;
    }
    const waiting = sealed?.waiting ?? this.#waiting;
    if (sealed === undefined) {
      this.#waiting = [];
      this.#mustSync = false;
    }
    const bytes = sealed?.bytes ?? this.encoder.length;
    const before = this.#options.meter === undefined ? 0 : this.#options.clock.nowMs();
    try {
      writePieces(this.#file, sealed?.pieces ?? this.encoder.pieces(), this.#offset);
    } catch (error) {
      this.#refused(error, waiting, sealed);
      return;
    }
    this.#offset += bytes;
    if (bytes > 0) this.#wrote(bytes, before);
    if (sealed === undefined) this.encoder.clear();
    this.#written(waiting, sealed);
  }

  #refused(error: unknown, waiting: Synced[], sealed: SealedBatch | undefined): void {
    if (this.#mayWait(error)) this.#waitForSpace(waiting, sealed, error);
    else this.#fail(error, waiting);
  }

  /** Syncs a batch that has been written. A finished segment first loses its preallocated tail. */
  #written(waiting: Synced[], sealed: SealedBatch | undefined): void {
    this.#cancelRetry = undefined;
    try {
      if (sealed?.next !== undefined) {
        this.#file.truncate(this.#offset);
      }
      this.#options.failpoint?.("walBeforeSync");
    } catch (error) {
      this.#fail(error, waiting);
      return;
    }
    this.#sync((error) => this.#synced(error, waiting, sealed));
  }

  /**
   * Whether to retry the write when the disk has space again. That is safe, because a partial write
   * can be repeated with the same bytes. A failed sync must never be retried.
   */
  #mayWait(error: unknown): boolean {
    if (this.#options.waitsForSpace !== true || this.#closing !== undefined) return false;
    return isOutOfSpace(error);
  }

  #waitForSpace(waiting: Synced[], sealed: SealedBatch | undefined, error: unknown): void {
    if (!this.isFull)
      this.#options.log?.warn("no disk space for the write-ahead log; waiting", { error });
    if (sealed !== undefined) this.#sealed.unshift(sealed);
    else {
      this.#waiting = [...waiting, ...this.#waiting];
      this.#mustSync = true;
    }
    this.#cancelRetry = this.#options.clock.after(spaceRetryMs, () => {
      this.#busy = false;
      this.flush();
    });
  }

  /** Writes off this thread, while the log gathers more records. */
  #writeLarge(sealed: SealedBatch): void {
    const before = this.#options.clock.nowMs();
    const start = this.#offset;
    // Advance now, so that no zeros are written over this range.
    this.#offset += sealed.bytes;
    this.#isWritingInBackground = true;
    writePiecesInBackground(this.#file, sealed.pieces, start, (error) => {
      this.#isWritingInBackground = false;
      if (this.#failure !== undefined) return this.#fail(this.#failure, sealed.waiting);
      if (error === undefined) {
        this.#wrote(sealed.bytes, before);
        this.encoder.recycle(sealed.pieces);
        return this.#written(sealed.waiting, sealed);
      }
      this.#offset = start;
      this.#refused(error, sealed.waiting, sealed);
    });
  }

  #wrote(bytes: number, before: number): void {
    const { meter, clock } = this.#options;
    meter?.wrote(bytes, (clock.nowMs() - before) / 1000);
  }

  #sync(done: Synced): void {
    if (this.#options.unsafeNoFsync) {
      this.answer([done], undefined);
      return;
    }
    const before = this.#options.clock.nowMs();
    if (!this.#isInline) {
      this.#file.sync((error) => {
        this.#timed(before);
        done(error);
      });
      return;
    }
    let failed: Error | undefined;
    try {
      this.#file.syncNow();
    } catch (error) {
      failed = error as Error;
    }
    this.#timed(before);
    done(failed);
  }

  #timed(before: number): void {
    const took = this.#options.clock.nowMs() - before;
    if (!this.#isInline) this.#group.syncEnded(took);
    this.#options.meter?.synced(took / 1000);
    if (took > slowSyncMs) {
      this.#options.log?.warn("slow fdatasync", {
        took: formatDuration(took),
        "expected-duration": "1s",
      });
    }
  }

  #synced(error: Error | undefined, waiting: Synced[], sealed: SealedBatch | undefined): void {
    if (error !== undefined || this.#failure !== undefined) {
      this.#fail(error ?? this.#failure, waiting);
      return;
    }
    try {
      this.#options.failpoint?.("walAfterSync");
    } catch (thrown) {
      this.#fail(thrown, waiting);
      return;
    }
    if (this.#unnamed === undefined) this.#settled(waiting, sealed);
    else this.#name(this.#unnamed, waiting, sealed);
  }

  /** Renames a new segment, whose head is now durable, and syncs its directory. */
  #name(unnamed: UnnamedSegment, waiting: Synced[], sealed: SealedBatch | undefined): void {
    const { disk, directory, unsafeNoFsync } = this.#options;
    const named: Synced = (error) => {
      if (error !== undefined || this.#failure !== undefined) {
        this.#fail(error ?? this.#failure, waiting);
        return;
      }
      this.#unnamed = undefined;
      this.#options.log?.info("created a new WAL segment", { path: unnamed.path });
      this.#settled(waiting, sealed);
    };
    try {
      disk.rename(unnamed.temporaryPath, unnamed.path);
      // Reopened so that errors show the file's final name.
      const file = disk.open(unnamed.path, { recordLock: true });
      this.#file.close();
      this.#file = file;
      if (this.#isInline && !unsafeNoFsync) disk.syncDirectoryNow(directory);
    } catch (error) {
      this.#fail(error, waiting);
      return;
    }
    if (this.#isInline || unsafeNoFsync) named(undefined);
    else disk.syncDirectory(directory, named);
  }

  /**
   * Finishes a durable batch: opens the next segment if the batch ended one, calls the callbacks,
   * and starts the next write.
   */
  #settled(waiting: Synced[], sealed: SealedBatch | undefined): void {
    this.#busy = false;
    const synced = this.#position();
    this.synced = synced;
    const next = sealed?.next;
    if (next !== undefined) {
      try {
        this.#openNext(next);
      } catch (error) {
        // The records that ended the old segment are still durable.
        this.answer(waiting, undefined);
        this.#fail(error, noWaiters);
        return;
      }
    }
    // Deferred callbacks run after the next sync has started, so a slow one does not delay it.
    this.answer(waiting, undefined);
    this.flush();
    if (next === undefined) this.#mark?.advance(synced);
    if (this.#busy) return;
    if (this.#closing !== undefined) this.#closeFiles();
  }

  #position(): SyncedPosition {
    const { path } = this.#file;
    return { segment: path.slice(path.lastIndexOf("/") + 1), offset: this.#offset };
  }

  #openNext(next: SegmentName): void {
    const { disk, directory } = this.#options;
    const temporaryPath = this.#spare.take();
    const file = disk.open(temporaryPath);
    this.#file.close();
    this.#file = file;
    this.#offset = 0;
    this.#unnamed = { temporaryPath, path: `${directory}/${next.name}` };
    this.#prepareSpare();
  }

  /** Creates the next segment's file in advance. On a full disk, that is tried again when it is needed. */
  #prepareSpare(): void {
    try {
      this.#spare.prepare();
    } catch (error) {
      if (this.#options.waitsForSpace !== true || !isOutOfSpace(error)) throw error;
    }
  }

  /** Puts the log into the failed state, and fails every waiting save. */
  #fail(cause: unknown, waiting: readonly Synced[]): void {
    const message = errorText(cause);
    this.#failure ??= new WalError("failed", message, cause);
    this.#busy = false;
    const everyone = [...waiting, ...this.#sealed.flatMap((batch) => batch.waiting)];
    everyone.push(...this.#waiting);
    this.#sealed = [];
    this.#waiting = [];
    this.answer(everyone, this.#failure);
    if (this.#closing !== undefined) this.#closeFiles();
  }

  #closeFiles(): void {
    const done = this.#closing;
    this.#closing = undefined;
    if (done === undefined) return;
    this.#group.endDelay();
    this.#mark?.close();
    this.#file.close();
    let error: Error | undefined = this.#failure;
    try {
      this.#spare.remove();
    } catch (thrown) {
      error ??= thrown as Error;
    }
    this.answer([done], error);
  }
}
