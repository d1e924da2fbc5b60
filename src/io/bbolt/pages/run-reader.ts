import { Page, wordsOf } from "../format/page.ts";
import type { Pager } from "./pager.ts";

const windowPages = 64;
/** A gap of up to this many pages is read through instead of starting a new read. */
const gapPagesMax = 8;
/** The overflow of a page up to this long is read into the window. */
const completedPagesMax = 16;

/**
 * Reads a list of pages, combining nearby ones into one read. It bypasses the cache, so that a full
 * scan does not evict the pages that point reads need.
 */
export class RunReader {
  readonly #pager: Pager;
  readonly #slots: Page[] = [];
  readonly #bytes: Buffer;
  readonly #words: Uint32Array;
  #first = 0;
  #count = 0;

  constructor(pager: Pager) {
    this.#pager = pager;
    const { pageBytes } = pager;
    this.#bytes = Buffer.allocUnsafeSlow(windowPages * pageBytes);
    this.#words = wordsOf(this.#bytes);
    for (let at = 0; at < windowPages; at++) {
      this.#slots.push(new Page(this.#bytes, this.#words, at * pageBytes, pageBytes));
    }
  }

  /** Returns the validated page `ids[at]`, valid until the next read. Reads ahead along `ids`. */
  read(ids: readonly number[], at: number): Page {
    const id = ids[at]!;
    return this.#checked(this.#inWindow(ids, at) ?? this.#pager.rawPage(id), id);
  }

  /** Like `read`, but a page that overruns the window goes through the cache, ready for the next scan. */
  readOrKeep(ids: readonly number[], at: number): Page {
    const id = ids[at]!;
    const page = this.#inWindow(ids, at);
    return page === undefined ? this.#pager.page(id) : this.#checked(page, id);
  }

  #checked(page: Page, id: number): Page {
    page.id = id;
    const problem = this.#pager.problemOf(page, id);
    if (problem !== undefined) throw this.#pager.corrupt(id, problem);
    return page;
  }

  /** Returns undefined if the page ends outside the window. */
  #inWindow(ids: readonly number[], at: number): Page | undefined {
    const id = ids[at]!;
    if (id < this.#first || id >= this.#first + this.#count) this.#fill(ids, at);
    const page = this.#slots[id - this.#first]!;
    const pages = page.overflow + 1;
    if (pages === 1) return page;
    const end = id - this.#first + pages;
    if (end > this.#count && end <= windowPages && pages <= completedPagesMax) this.#extend(end);
    if (end > this.#count) return undefined;
    return new Page(this.#bytes, this.#words, page.start, pages * this.#pager.pageBytes);
  }

  #extend(count: number): void {
    const { pageBytes } = this.#pager;
    const [start, length] = [this.#count * pageBytes, (count - this.#count) * pageBytes];
    const got = this.#pager.read(this.#bytes, start, length, this.#first * pageBytes + start);
    this.#count += Math.floor(got / pageBytes);
  }

  #fill(ids: readonly number[], at: number): void {
    const first = ids[at]!;
    let last = first;
    for (let next = at + 1; next < ids.length; next++) {
      const id = ids[next]!;
      if (id <= last || id - last > gapPagesMax || id - first >= windowPages - completedPagesMax)
        break;
      last = id;
    }
    const { pageBytes } = this.#pager;
    const length = (last - first + 1) * pageBytes;
    let got = 0;
    const read = (bytes: number): unknown =>
      (got = this.#pager.read(this.#bytes, 0, bytes, first * pageBytes));
    // When waiting is forbidden, read ahead only what is cached, because those pages may never be needed.
    if (this.#pager.mayWait) read(length);
    else if (this.#pager.withoutWaiting(() => read(length)) !== undefined) read(pageBytes);
    this.#first = first;
    this.#count = Math.floor(got / pageBytes);
    if (this.#count === 0) {
      throw this.#pager.damaged(first, `page ${first}: lies beyond the end of the file`);
    }
  }
}
