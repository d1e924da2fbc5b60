// bbolt has no checksums for its data pages, so a flipped bit on the disk could be served to
// clients as data. We cannot add any without changing the format, and therefore keep them in a
// separate "sidecar" file, member/db.sum. sums-record.ts describes its format.
import { assert } from "../../../base/index.ts";
import { type Disk, DiskError, type DiskFile, parentDirectory } from "../../host/index.ts";
import type { Synced } from "../../host/index.ts";
import type { Page } from "../format/page.ts";
import { wordSum } from "./page-sum.ts";
import { decodeRecord, encodeBase, encodeChanges, type SumsRecord } from "./sums-record.ts";

/** The table is rewritten when change records exceed both this size and twice its own. */
const changesBytesMin = 256 * 1024;
const changedPagesMin = 4096;
/**
 * Zeros are written ahead of the records, because overwriting allocated blocks syncs faster than
 * appending. The OS flushes the data of one write as a unit, so writing more zeros would lengthen
 * every sync.
 */
const zeroAheadBytes = 4096;
/** Pages above this have no sum: 16 TiB of 4 KiB pages. */
const pageIdMax = 2 ** 32;

/** The stamp in a meta page. It ties a transaction of ours to a chain value in the checksum file. */
export interface SumsStamp {
  readonly txid: number;
  readonly chain: number;
}

/**
 * Keeps a checksum for every database page. Each commit appends a record with the checksums of its
 * new pages, and syncs it before it writes the meta page. The meta page is stamped with that
 * record's "chain value", a checksum that covers all records so far.
 *
 * Other programs write no stamp, so the sidecar is discarded after one of them has changed the
 * database. Each page then gets a new checksum when it is first read. A failed commit leaves behind
 * only checksums of free pages.
 */
export class PageSums {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #pageWords: number;
  /** Checksums by page id; 0 if unknown. */
  #sums = new Uint32Array(1024);
  /** Pages below this may have a sum. */
  #pages = 0;
  #changed: number[] = [];
  #file: DiskFile | undefined;
  #end = 0;
  /** The file's size. Zeros or unverified bytes follow its records. */
  #fileBytes = 0;
  #chain = 0;
  #isRewritten = false;
  #mustRewrite = false;
  #isDetached = false;

  constructor(disk: Disk, path: string, pageBytes: number) {
    this.#disk = disk;
    this.#path = path;
    this.#pageWords = pageBytes / 4;
  }

  /** The chain value of the last record, for the next meta page. */
  get chain(): number {
    return this.#chain;
  }
  /** Whether the page has a checksum. */
  knows(id: number): boolean {
    return id < this.#pages && this.#sums[id] !== 0;
  }

  /**
   * Loads the records up to the one that the stamp names, and returns true. If there is no such
   * record, it starts without checksums and returns false.
   */
  load(stamp: SumsStamp | undefined): boolean {
    const words = stamp === undefined ? undefined : this.#readFile();
    if (stamp === undefined || words === undefined) return false;
    let isTrusted = false;
    let end = 0;
    for (;;) {
      const record = decodeRecord(words, end);
      const isFirst = end === 0;
      if (record === undefined || record.isBase !== isFirst) break;
      if (!isFirst && record.chainBefore !== this.#chain) break;
      this.#chain = record.chain;
      end = record.end;
      if (isTrusted) {
        this.#forgetPagesOf(words, record);
        continue;
      }
      this.#apply(words, record);
      // A base record from a failed commit is still valid for the state before that commit.
      const isForThis = record.chain === stamp.chain && record.txid === stamp.txid;
      const isForNext = record.chainBefore === stamp.chain && record.txid === stamp.txid + 1;
      isTrusted = isForThis || (isFirst && isForNext);
    }
    if (!isTrusted) {
      this.#forget();
      return false;
    }
    this.#file = this.#disk.open(this.#path);
    this.#fileBytes = this.#file.size();
    this.#end = end * 4;
    return true;
  }

  /**
   * Forgets the pages in a record that is newer than the database, after a failed commit or a restored
   * older file. Their checksums may be wrong.
   */
  #forgetPagesOf(words: Uint32Array, { from, count }: SumsRecord): void {
    for (let at = from; at < from + 2 * count; at += 2) {
      if (words[at]! < this.#pages) this.#sums[words[at]!] = 0;
    }
    this.#mustRewrite = true;
  }

  #readFile(): Uint32Array | undefined {
    if (this.#disk.stat(this.#path) === undefined) return undefined;
    let file: DiskFile | undefined;
    try {
      file = this.#disk.open(this.#path);
      const words = new Uint32Array(Math.floor(file.size() / 4));
      const bytes = new Uint8Array(words.buffer);
      const got = file.readInto(bytes, 0, bytes.length, 0);
      return words.subarray(0, Math.floor(got / 4));
    } catch (error) {
      // A sidecar that cannot be read and written counts as missing.
      if (!(error instanceof DiskError)) throw error;
      return undefined;
    } finally {
      file?.close();
    }
  }

  #apply(words: Uint32Array, { isBase, from, count }: SumsRecord): void {
    if (isBase) {
      this.#reserve(count);
      this.#sums.set(words.subarray(from, from + count));
      return;
    }
    for (let at = from; at < from + 2 * count; at += 2) {
      const id = words[at]!;
      this.#reserve(id + 1);
      this.#sums[id] = words[at + 1]!;
    }
  }

  #forget(): void {
    this.#sums.fill(0);
    this.#changed = [];
    this.#pages = 0;
    this.#chain = 0;
  }

  #reserve(pages: number): void {
    if (pages > this.#pages) this.#pages = pages;
    if (pages <= this.#sums.length) return;
    const sums = new Uint32Array(Math.max(pages, 2 * this.#sums.length));
    sums.set(this.#sums);
    this.#sums = sums;
  }

  /** Records checksums for pages [id, id + pages), whose content begins at byte `start` of `words`. */
  set(id: number, words: Uint32Array, start: number, pages: number): void {
    if (id + pages > pageIdMax) return;
    this.#reserve(id + pages);
    for (let page = 0; page < pages; page++) {
      const from = (start >> 2) + page * this.#pageWords;
      this.#sums[id + page] = wordSum(id + page, words, from, this.#pageWords);
      this.#changed.push(id + page);
    }
    // After many failed commits, rewriting the table takes less space than listing the changes.
    if (this.#changed.length <= this.#pages + changedPagesMin) return;
    this.#changed = [];
    this.#mustRewrite = true;
  }

  /** Verifies a page and its overflow pages. Returns the id of the first mismatch, or -1. */
  check(page: Page, id: number): number {
    const pages = (page.length >> 2) / this.#pageWords;
    return this.checkWords(id, page.words, page.start, pages);
  }

  /** Like `check`, for pages [id, id + pages) at byte `start` of `words`. */
  checkWords(id: number, words: Uint32Array, start: number, pages: number): number {
    for (let at = 0; at < pages && id + at < this.#pages; at++) {
      const known = this.#sums[id + at]!;
      if (known === 0) continue;
      const from = (start >> 2) + at * this.#pageWords;
      if (wordSum(id + at, words, from, this.#pageWords) === known) continue;
      return id + at;
    }
    return -1;
  }

  /** Records the checksum of a validated page, if it has none yet. */
  learn(page: Page, id: number): void {
    const pages = (page.length >> 2) / this.#pageWords;
    for (let at = 0; at < pages; at++) {
      if (this.knows(id + at)) continue;
      this.set(id + at, page.words, page.start + at * this.#pageWords * 4, 1);
    }
  }

  /** Writes the changed checksums; `sync` makes them durable. It can be retried after a DiskError. */
  append(txid: number): void {
    if (this.#isDetached) return;
    const file = this.#file;
    const isLong = this.#end > Math.max(changesBytesMin, 12 * this.#pages);
    try {
      if (file === undefined || isLong || this.#mustRewrite) this.#rewrite(txid);
      else this.#appendTo(file, txid);
    } catch (error) {
      // The file's content is now unknown, so the next attempt creates a new one.
      this.#dropFile();
      throw error;
    }
    this.#changed = [];
  }

  #appendTo(file: DiskFile, txid: number): void {
    this.#write(file, encodeChanges(txid, this.#chain, this.#sums, this.#changed));
  }

  #write(file: DiskFile, record: Uint32Array): void {
    const end = this.#end + record.byteLength;
    let bytes = bytesOf(record);
    if (end > this.#fileBytes) {
      bytes = new Uint8Array(record.byteLength + zeroAheadBytes);
      bytes.set(bytesOf(record));
      this.#fileBytes = end + zeroAheadBytes;
    }
    file.write(bytes, this.#end);
    this.#end = end;
    this.#chain = record.at(-1)!;
  }

  #rewrite(txid: number): void {
    this.#dropFile();
    const words = encodeBase(txid, this.#chain, this.#sums, this.#pages);
    const file = this.#disk.open(`${this.#path}.tmp`, { create: true, truncate: true });
    this.#file = file;
    this.#isRewritten = true;
    this.#end = 0;
    this.#fileBytes = 0;
    this.#write(file, words);
    this.#mustRewrite = false;
  }

  #dropFile(): void {
    this.#file?.close();
    this.#file = undefined;
    this.#isRewritten = false;
  }

  /** Makes what was appended durable, off this thread. */
  sync(done: Synced): void {
    if (this.#isDetached) return done(undefined);
    const file = this.#file;
    assert(file !== undefined, "sums are appended before they are synced");
    file.sync((error) => {
      if (error !== undefined || !this.#isRewritten) return done(error);
      try {
        this.#takeName();
      } catch (failed) {
        return done(failed as Error);
      }
      this.#disk.syncDirectory(parentDirectory(this.#path), done);
    });
  }

  /** Like `sync`, on this thread. */
  syncNow(): void {
    this.#file!.syncNow();
    if (!this.#isRewritten) return;
    this.#takeName();
    this.#disk.syncDirectoryNow(parentDirectory(this.#path));
  }

  /** Replaces `sync` under `--unsafe-no-fsync`. */
  settle(): void {
    if (this.#isRewritten) this.#takeName();
  }

  #takeName(): void {
    this.#disk.rename(`${this.#path}.tmp`, this.#path);
    this.#isRewritten = false;
  }

  /** Leaves the sidecar to the database that replaces this one. Pages are still checked. */
  detach(): void {
    this.#isDetached = true;
    this.#dropFile();
  }

  close(): void {
    this.#dropFile();
  }
}

const bytesOf = (words: Uint32Array): Uint8Array =>
  new Uint8Array(words.buffer, words.byteOffset, words.byteLength);
