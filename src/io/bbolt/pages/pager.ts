import { CorruptFileError } from "../errors.ts";
import { isLone } from "../format/lone.ts";
import { headerBytes, Page, pageProblem } from "../format/page.ts";
import {
  type DiskFile,
  type Extent,
  isDiskError,
  type Synced,
  type Thresholds,
} from "../../host/index.ts";
import { PageCache } from "./page-cache.ts";
import type { PageSums } from "./page-sums.ts";
import { PageWriter } from "./page-writer.ts";

const adviceOnDamage =
  "the disk returned different data than was written. Restore this member from a snapshot, or remove it " +
  "from its cluster and add it again with an empty data directory";

/** Bytes a file grows by at once; etcd's files grow alike (bbolt/db.go, `AllocSize`). */
const growBytes = 16 * 1024 * 1024;

/**
 * Thrown to abort a read in `withoutWaiting`. It is reused, because capturing a stack trace is
 * slow.
 */
const wouldWait = new Error("the read would wait for the disk");

export interface PagerOptions {
  readonly thresholds?: Thresholds | undefined;
  readonly cacheBytesMax: number;
  readonly sums: PageSums | undefined;
  /** Called when a damaged page is found, before the read throws. */
  readonly onDamage: ((error: CorruptFileError) => void) | undefined;
}

/**
 * Reads the pages of one file through a bounded cache, and writes them in runs. All page reads go
 * through it.
 */
export class Pager {
  readonly file: DiskFile;
  readonly name: string;
  readonly pageBytes: number;
  readonly #cache: PageCache;
  readonly writer: PageWriter;
  readonly #header: Page;
  readonly #sums: PageSums | undefined;
  readonly #onDamage: PagerOptions["onDamage"];
  readonly #thresholds: Thresholds | undefined;
  readonly #growBytes: number;
  #fileBytes: number;
  #mayWait = true;
  #missed: Extent | undefined;
  /** The leaves that `pageOrHead` has loaded, and that it has not evicted again yet. */
  #passedLeaves: number[] = [];

  constructor(file: DiskFile, name: string, pageBytes: number, options: PagerOptions) {
    this.file = file;
    this.name = name;
    this.pageBytes = pageBytes;
    this.#cache = new PageCache(pageBytes, options.cacheBytesMax);
    this.#sums = options.sums;
    this.#onDamage = options.onDamage;
    this.writer = new PageWriter(file, pageBytes);
    this.#header = Page.ofLength(pageBytes);
    this.#thresholds = options.thresholds;
    this.#growBytes = options.thresholds?.fileGrowBytes ?? growBytes;
    this.#fileBytes = file.size();
  }

  /** Whether a read may block on the disk. It is false within `withoutWaiting`. */
  get mayWait(): boolean {
    return this.#mayWait;
  }
  get fileBytes(): number {
    return this.#fileBytes;
  }

  /**
   * Returns a branch or leaf page, which was validated when it was read from the file. The page is
   * borrowed: unless it is pinned, the next call may reuse its memory. Throws CorruptFileError.
   */
  page(id: number): Page {
    return this.#cache.find(id) ?? this.#load(id);
  }

  /**
   * Like `page`, for a page that a commit may replace. If it is a leaf with one long element, only
   * its first page may be read, which has the key and the length. A leaf that was not cached is
   * evicted again by the next such read, so that the commit after a compaction does not fill the
   * cache with pages that it is about to free.
   */
  pageOrHead(id: number): Page {
    const cached = this.#cache.find(id);
    if (cached !== undefined) return cached;
    this.#passedLeaves = this.#passedLeaves.filter((leaf) => !this.#cache.forgetUnlessPinned(leaf));
    const page = this.#load(id, true);
    if (page.isLeaf) this.#passedLeaves.push(id);
    return page;
  }

  /** Whether `page` would find it without reading the file. */
  isCached(id: number): boolean {
    return this.#cache.has(id);
  }

  trimCache(): void {
    this.#cache.trim();
  }

  /** Whether pages are worth loading off this thread. They are not until a new file has grown again. */
  get prefetches(): boolean {
    return this.file.readCached !== undefined && this.#fileBytes >= 2 * this.#growBytes;
  }

  /**
   * Runs `read`, but aborts it if it needs bytes that are not in the OS page cache. Returns the
   * position of those bytes, or undefined if `read` has finished. A cursor that was interrupted has
   * no valid position afterwards.
   */
  withoutWaiting(read: () => void): Extent | undefined {
    const before = this.#mayWait;
    this.#mayWait = false;
    try {
      read();
      return undefined;
    } catch (error) {
      if (error !== wouldWait) throw error;
      this.#thresholds?.crossed("a read meets a cold page");
      return this.#missed;
    } finally {
      this.#mayWait = before;
    }
  }

  /**
   * Returns a page's length in pages, including its overflow, as its header states it. The header
   * is not validated.
   */
  spanOf(id: number): number {
    this.readBytes(this.#header.bytes, 0, headerBytes, id * this.pageBytes);
    return this.#header.overflow + 1;
  }

  #load(id: number, mayBeHead = false): Page {
    // Check the id first. A damaged page can reference any id, and the cache's table grows to the largest.
    if (id * this.pageBytes >= this.#fileBytes) {
      throw this.corrupt(id, `page ${id}: the file ends after 0 of ${this.pageBytes} bytes`);
    }
    const frame = this.#cache.admit(id);
    this.#readWhole(frame, id, 0);
    const { overflow } = frame;
    // Verify the checksum before trusting the overflow count in the header.
    if (overflow === 0 || (this.#sums !== undefined && this.#sums.check(frame, id) >= 0)) {
      const problem = this.problemOf(frame, id);
      if (problem === undefined) return frame;
      this.#cache.forget(id);
      throw this.corrupt(id, problem);
    }
    this.#cache.forget(id);
    if (mayBeHead && this.#isHeadOfLone(frame, id)) {
      frame.bytes.copy(this.#header.bytes, 0, frame.start, frame.start + this.pageBytes);
      this.#header.id = id;
      return this.#header;
    }
    return this.#loadLarge(frame, id, overflow);
  }

  /** Whether the first page holds a plausible, complete key. If not, the whole leaf is read and checked. */
  #isHeadOfLone(head: Page, id: number): boolean {
    return (
      head.storedId === id &&
      isLone(head) &&
      head.leafKeyLength(0) > 0 &&
      head.leafKeyStart(0) + head.leafKeyLength(0) <= head.start + this.pageBytes &&
      (id + head.overflow + 1) * this.pageBytes <= this.#fileBytes
    );
  }

  #loadLarge(first: Page, id: number, overflow: number): Page {
    if (first.storedId !== id)
      throw this.corrupt(id, `page ${id}: header identifies it as page ${first.storedId}`);
    if ((id + overflow + 1) * this.pageBytes > this.#fileBytes) {
      throw this.corrupt(id, `page ${id}: ${overflow} overflow pages lie outside the file`);
    }
    const large = this.#cache.allocateLarge((overflow + 1) * this.pageBytes, first);
    large.id = id;
    first.bytes.copy(large.bytes, 0, first.start, first.start + this.pageBytes);
    this.#readWhole(large, id, this.pageBytes);
    const problem = this.problemOf(large, id);
    if (problem !== undefined) throw this.corrupt(id, problem);
    this.#cache.admitLarge(large);
    return large;
  }

  /** Describes the damage in a branch or leaf page, or returns undefined. */
  problemOf(page: Page, id: number): string | undefined {
    const sums = this.#sums;
    if (sums === undefined) return pageProblem(page, id);
    const damaged = sums.check(page, id);
    if (damaged >= 0) {
      const what = `page ${damaged}: checksum mismatch: ${adviceOnDamage}`;
      this.damaged(damaged, what);
      return what;
    }
    const problem = pageProblem(page, id);
    if (problem === undefined) sums.learn(page, id);
    return problem;
  }

  /** Reads a page of any type, with its overflow, into a new buffer. Checks only its id. */
  rawPage(id: number): Page {
    this.#readWhole(this.#header, id, 0);
    const { overflow, storedId } = this.#header;
    if (storedId !== id)
      throw this.corrupt(id, `page ${id}: header identifies it as page ${storedId}`);
    if ((id + overflow + 1) * this.pageBytes > this.#fileBytes) {
      throw this.corrupt(id, `page ${id}: ${overflow} overflow pages lie outside the file`);
    }
    const page = Page.ofLength((overflow + 1) * this.pageBytes);
    page.id = id;
    this.#readWhole(page, id, 0);
    return page;
  }

  #readWhole(page: Page, id: number, from: number): void {
    const length = page.length - from;
    const position = id * this.pageBytes + from;
    let got = 0;
    try {
      got = this.read(page.bytes, page.start + from, length, position);
    } finally {
      if (got !== length) this.#cache.forget(id);
    }
    if (got === length) return;
    throw this.damaged(id, `page ${id}: the file ends after ${got} of ${length} bytes`);
  }

  /** Like the file's `readInto`, but a sector that the disk cannot read is reported as damage. */
  read(target: Uint8Array, start: number, length: number, position: number): number {
    try {
      if (this.#mayWait) return this.file.readInto(target, start, length, position);
      const got = this.file.readCached!(target, start, length, position);
      if (got !== undefined) return got;
      this.#missed = { position, length };
      throw wouldWait;
    } catch (error) {
      const id = Math.floor(position / this.pageBytes);
      if (isDiskError(error, "EIO")) this.damaged(id, `page ${id}: input/output error`);
      throw error;
    }
  }

  /** Reads bytes as they are; those beyond the end of the file are zero. */
  readBytes(target: Uint8Array, start: number, length: number, position: number): void {
    const got = this.read(target, start, length, position);
    if (got < length) target.fill(0, start + got, start + length);
  }

  /** Verifies a copy of one page, at byte `start` of `words`. A page without a checksum matches. */
  matchesSum(id: number, words: Uint32Array, start: number): boolean {
    return this.#sums === undefined || this.#sums.checkWords(id, words, start, 1) < 0;
  }

  /** Like `damaged`, for a page that does not match its checksum. */
  mismatch(id: number): CorruptFileError {
    return this.damaged(id, `page ${id}: checksum mismatch: ${adviceOnDamage}`);
  }

  /** Records the checksum of a newly built page, and caches it if it has no overflow. */
  publish(id: number, start: number, pages: number): void {
    this.#sums?.set(id, this.writer.words, start, pages);
    if (pages > 1) {
      this.#cache.forget(id);
      return;
    }
    const frame = this.#cache.admitWritten(id);
    this.writer.bytes.copy(frame.bytes, frame.start, start, start + this.pageBytes);
  }

  /** Records the checksums for part of a large, newly built page, without caching it. */
  publishPiece(id: number, start: number, pages: number): void {
    this.#sums?.set(id, this.writer.words, start, pages);
    this.#cache.forget(id);
  }

  /** Makes the file long enough for `highWater` pages, in steps. */
  grow(highWater: number): void {
    const required = (highWater + 1) * this.pageBytes;
    if (required <= this.#fileBytes) return;
    const grown = required + this.#growBytes;
    this.file.truncate(grown);
    this.#fileBytes = grown;
  }

  /**
   * Truncates up to `bytesMax`, down to `highWater` pages, and returns true if more remains. The
   * limit exists because the kernel is slow to drop the cached pages of a long tail.
   */
  shrink(highWater: number, bytesMax: number): boolean {
    const required = highWater * this.pageBytes;
    if (required >= this.#fileBytes) return false;
    const shrunk = Math.max(required, this.#fileBytes - bytesMax);
    this.file.truncate(shrunk);
    this.#fileBytes = shrunk;
    return shrunk > required;
  }

  /** Like `shrink`, off this thread. The file must not grow until `done`. False if nothing can be cut. */
  shrinkInBackground(highWater: number, bytesMax: number, done: Synced): boolean {
    const required = highWater * this.pageBytes;
    if (required >= this.#fileBytes) return false;
    const shrunk = Math.max(required, this.#fileBytes - bytesMax);
    this.file.truncateInBackground(shrunk, (error) => {
      if (error === undefined) this.#fileBytes = shrunk;
      done(error);
    });
    return true;
  }

  /** Like `corrupt`, and calls `onDamage` where the file is guarded by checksums. */
  damaged(id: number, what: string): CorruptFileError {
    const error = this.corrupt(id, what);
    if (this.#sums !== undefined) this.#onDamage?.(error);
    return error;
  }

  corrupt(id: number, what: string): CorruptFileError {
    return new CorruptFileError(this.name, id * this.pageBytes, what);
  }
}
