// Loads pages into the OS page cache off this thread, before they are read.
import { DiskError, type Extent } from "../../host/index.ts";
import { headerBytes, Page } from "../format/page.ts";
import type { Pager } from "./pager.ts";

/** Pages that are about to be read, in that order, each with its overflow. */
export interface PageRequest {
  readonly ids: readonly number[];
  /** An approximate limit on the pages to load. The rest of `ids` is skipped. */
  readonly pagesMax?: number;
  /** If a page spans more pages than this, only its first is loaded. */
  readonly spanMax?: number;
}

/** A damaged page may claim any length. */
const pagesMaxDefault = 16_384;
const guessedSpanMax = 16;
/**
 * A page's overflow is known only from its header. The first round loads the headers, the second
 * the overflow, and the third corrects wrong guesses.
 */
const roundsMax = 3;

export class PageLoader {
  readonly #pager: Pager;
  readonly #isOpen: () => boolean;
  readonly #header = Page.ofLength(headerBytes);
  /** The span of the last leaf seen. Cold pages are assumed to be as long, which often saves a round. */
  #leafSpan = 1;

  constructor(pager: Pager, isOpen: () => boolean) {
    this.#pager = pager;
    this.#isOpen = isOpen;
  }

  /** Returns false, and never calls `done`, if the pages are loaded already. */
  load(request: PageRequest, done: () => void, round = 1): boolean {
    const { file, pageBytes } = this.#pager;
    if (round > roundsMax || !this.#isOpen()) return false;
    const cold = this.#coldPages(request);
    if (cold.length === 0) return false;
    file.prefetch!(extentsOf(cold, pageBytes), () => {
      if (!this.load(request, done, round + 1)) done();
    });
    return true;
  }

  #coldPages({
    ids,
    pagesMax = pagesMaxDefault,
    spanMax = pagesMaxDefault,
  }: PageRequest): number[] {
    const cold: number[] = [];
    let pages = 0;
    // A failed probe makes the kernel start a read on this thread, so stop probing after the first.
    let isProbing = true;
    for (const id of ids) {
      if (pages >= pagesMax) break;
      if (this.#pager.isCached(id)) {
        pages += this.#pager.page(id).overflow + 1;
        continue;
      }
      isProbing &&= this.#probe(id);
      const claimed = isProbing ? this.#claimedSpan() : this.#leafSpan;
      const span = claimed > spanMax ? 1 : claimed;
      pages += span;
      if (isProbing && (span === 1 || this.#probe(id + span - 1))) continue;
      for (let at = 0; at < span; at++) cold.push(id + at);
    }
    return cold;
  }

  #claimedSpan(): number {
    const span = this.#header.overflow + 1;
    if (this.#header.isLeaf) this.#leafSpan = Math.min(span, guessedSpanMax);
    return span;
  }

  /** Reads a page's first bytes, unless that would wait for the disk. */
  #probe(id: number): boolean {
    const { file, pageBytes } = this.#pager;
    const { bytes } = this.#header;
    try {
      return file.readCached!(bytes.fill(0), 0, headerBytes, id * pageBytes) !== undefined;
    } catch (error) {
      // The read that needs the page reports the error.
      if (error instanceof DiskError) return true;
      throw error;
    }
  }
}

/** A gap of up to this many pages is loaded too. It is often the overflow of the page before. */
const gapPagesMax = 16;

/** The parts of a file that hold these pages, in the file's order. */
function extentsOf(ids: readonly number[], pageBytes: number): Extent[] {
  const sorted = Float64Array.from(ids).sort();
  const extents: Extent[] = [];
  for (let at = 0; at < sorted.length; at++) {
    const first = sorted[at]!;
    while (at + 1 < sorted.length && sorted[at + 1]! - sorted[at]! <= gapPagesMax) at++;
    extents.push({ position: first * pageBytes, length: (sorted[at]! - first + 1) * pageBytes });
  }
  return extents;
}
