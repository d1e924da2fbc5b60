import { encodeAuthorsStamp, encodeMeta, type Meta } from "./format/meta.ts";
import { wordsOf } from "./format/page.ts";
import type { Pager } from "./pages/pager.ts";

const readAheadPages = 64;
const prefetchBytes = 4 * 1024 * 1024;
const prefetchedBytesMin = 1024 * 1024;
/** The limit on `#suspects`: pages with a wrong checksum that are checked again later. */
const suspectsMax = 1024 * 1024;

/**
 * Tells which pages a transaction can see. Only those must match their checksums: a free or newer
 * page may contain anything.
 */
export interface SeenPages {
  /**
   * Unless `isListed`, this first walks the rest of the file synchronously to build the freelist.
   */
  isSeen(id: number): boolean;
  isListed(): boolean;
}

/**
 * Streams the file as one transaction sees it (bbolt/tx.go, `WriteTo`). Both meta pages are
 * rebuilt, with page 1 a transaction older than page 0. The other pages are copied unchanged. The
 * image has exactly `size` bytes and is valid while its transaction is open.
 */
export class FileImage {
  readonly size: number;
  /** Closes the transaction. Until then, none of its pages is reused. */
  readonly close: () => void;
  readonly #pager: Pager;
  readonly #seen: SeenPages;
  /**
   * Pages with a wrong checksum that may turn out to be free. They are checked again before the
   * image's last bytes are returned.
   */
  readonly #suspects: number[] = [];
  readonly #metas: Buffer;
  readonly #txid: number;
  readonly #ahead: Buffer;
  readonly #aheadWords: Uint32Array;
  #aheadFrom = 0;
  #aheadEnd = 0;
  #position = 0;
  #prefetchedTo = 0;

  constructor(pager: Pager, meta: Meta, seen: SeenPages, close: () => void) {
    const { pageBytes } = pager;
    this.#pager = pager;
    this.#seen = seen;
    this.#txid = meta.txid;
    this.close = close;
    this.size = meta.highWater * pageBytes;
    this.#metas = Buffer.alloc(2 * pageBytes);
    const [first, second] = [this.#metas.subarray(0, pageBytes), this.#metas.subarray(pageBytes)];
    encodeMeta(first, meta);
    encodeMeta(second, { ...meta, txid: meta.txid - 1 });
    // encodeMeta derives the page id from the transaction id, but here it must match the position.
    first.writeUInt32LE(0, 0);
    second.writeUInt32LE(1, 0);
    this.#ahead = Buffer.allocUnsafeSlow(readAheadPages * pageBytes);
    this.#aheadWords = wordsOf(this.#ahead);
  }

  /** Adds the authors' stamp, on the page where this transaction's stamps are read. Call it before reading. */
  stampAuthors(stamp: Uint8Array): void {
    const page = this.#metas.subarray((this.#txid % 2) * this.#pager.pageBytes);
    encodeAuthorsStamp(page, this.#txid, stamp);
  }

  get remaining(): number {
    return this.size - this.#position;
  }

  /**
   * Loads more of the file in the background when less than a megabyte of it lies ahead. Returns false,
   * and never calls `done`, if there is no need to wait.
   */
  prefetch(done: () => void): boolean {
    const position = Math.max(this.#prefetchedTo, this.#aheadEnd);
    const length = Math.min(this.size - position, prefetchBytes);
    const isAhead = position - this.#position >= prefetchedBytesMin;
    if (isAhead || length === 0 || !this.#pager.prefetches) return false;
    this.#prefetchedTo = position + length;
    this.#pager.file.prefetch!([{ position, length }], done);
    return true;
  }

  /**
   * Fills `target` with the next bytes and returns how many; 0 at the end. Throws CorruptFileError for
   * a damaged page.
   */
  read(target: Uint8Array): number {
    let filled = 0;
    while (filled < target.length) {
      const piece = this.next(target.length - filled);
      if (piece.length === 0) break;
      target.set(piece, filled);
      filled += piece.length;
    }
    return filled;
  }

  /** Returns the next chunk, valid until the next call and empty at the end. Throws like `read`. */
  next(bytesMax: number): Uint8Array {
    if (this.#position >= this.#aheadEnd && this.#position < this.size) this.#readAhead();
    const from = this.#position - this.#aheadFrom;
    const to = Math.min(this.#aheadEnd - this.#aheadFrom, from + bytesMax);
    this.#position += to - from;
    return this.#ahead.subarray(from, to);
  }

  #readAhead(): void {
    const { pageBytes } = this.#pager;
    const first = this.#position / pageBytes;
    const length = Math.min(this.#ahead.length, this.remaining);
    this.#pager.readBytes(this.#ahead, 0, length, this.#position);
    this.#aheadFrom = this.#position;
    this.#aheadEnd = this.#position + length;
    if (first === 0) this.#metas.copy(this.#ahead);
    for (let id = Math.max(first, 2); id < first + length / pageBytes; id++) {
      const start = (id - first) * pageBytes;
      if (!this.#pager.matchesSum(id, this.#aheadWords, start)) this.#suspects.push(id);
    }
    const isDue = this.#aheadEnd === this.size || this.#suspects.length > suspectsMax;
    if (!isDue && !this.#seen.isListed()) return;
    const damaged = this.#suspects.splice(0).find((id) => this.#seen.isSeen(id));
    if (damaged !== undefined) throw this.#pager.mismatch(damaged);
  }
}
