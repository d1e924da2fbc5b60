// The storage interface of mvcc. It is synchronous: the file backend has a write buffer and a page cache.

import { emptyBytes } from "../../base/index.ts";
import type { BucketName } from "./buckets.ts";
import type { RecordLoader } from "./cold-reads.ts";

export type { ScanPosition } from "./cold-reads.ts";

/** Reads small buckets as a whole or by key. Bucket `key` is better read through `records`. */
export interface BackendReader {
  /** The value, borrowed until the next call; undefined when there is none. */
  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined;
  /**
   * Visits keys of [from, to), or all from `from` on, in byte order until `visit` returns false.
   * Both views are borrowed until `visit` returns, and it must not change the bucket.
   */
  visit(
    bucket: BucketName,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): void;
}

export interface Backend extends BackendReader {
  /** Stores a copy of the key and the value. */
  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void;
  delete(bucket: BucketName, key: Uint8Array): void;
  /** Bucket `key`, by revision. */
  readonly records: RecordBucket;
  /** Loads records from disk. It is undefined for a backend whose reads never wait for a disk. */
  readonly loader?: RecordLoader | undefined;
  /**
   * Set by the store while a revision is partly written. The backend must not commit or be copied
   * meanwhile.
   */
  isHeld: boolean;
}

/** Bucket `key`: one record for each change, ordered by revision. */
export interface RecordBucket {
  /**
   * Appends a copy of bytes[start, end). Revisions must ascend, and each has exactly one record.
   */
  append(
    main: number,
    sub: number,
    tombstone: boolean,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void;
  /** Removes a record; does nothing when it is not there. */
  remove(main: number, sub: number, tombstone: boolean): void;
  /** Returns a new cursor. Reads by other cursors do not invalidate its record. */
  cursor(): RecordCursor;
  /** Returns a cursor that copies nothing. Its record is valid only until the next read by any cursor. */
  borrowingCursor(): RecordCursor;
}

/** A batch of consecutive records: each one's revision and its offsets in `buffer`. */
export class RecordRun {
  static readonly countMax = 256;
  buffer: Uint8Array = emptyBytes;
  count = 0;
  readonly mains = new Float64Array(RecordRun.countMax);
  readonly subs = new Float64Array(RecordRun.countMax);
  readonly starts = new Float64Array(RecordRun.countMax);
  readonly ends = new Float64Array(RecordRun.countMax);

  /** Starts over in `buffer`. */
  begin(buffer: Uint8Array): void {
    this.buffer = buffer;
    this.count = 0;
  }

  add(main: number, sub: number, start: number, end: number): void {
    const at = this.count++;
    this.mains[at] = main;
    this.subs[at] = sub;
    this.starts[at] = start;
    this.ends[at] = end;
  }
}

/**
 * Reads records one at a time, without allocating. The current record is valid until the cursor moves or
 * the bucket changes.
 */
export interface RecordCursor {
  /** The record is buffer[start, end). */
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
  /** Goes to exactly this revision's record; false when it is not there. */
  seek(main: number, sub: number): boolean;
  /** Goes to the first record at or after this revision; false when there is none. */
  seekFrom(main: number, sub: number): boolean;
  /** Goes to the next record; false at the end. */
  next(): boolean;
  /**
   * Fills `run` with the current record and the following ones in the same buffer, and moves to the last
   * of them. They are borrowed like `buffer`.
   */
  takeRun(run: RecordRun): void;
  /**
   * If the current record and the following ones up to revision `mainMax` are stored back to back, returns
   * their keys and values as one borrowed array, and moves to the last of them.
   */
  takeAdjacent?(mainMax: number): Uint8Array | undefined;
}
