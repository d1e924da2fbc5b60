import { assert, InvariantError } from "../../../base/index.ts";
import { Page, wordsOf } from "../format/page.ts";

const framesPerSlab = 64;
const framesMin = 64;
/** Leaves with overflow, up to this size, reuse the memory of evicted ones. */
const reusedBytesMax = 64 * 1024;
const spareBytesMax = 2 * 1024 * 1024;
/**
 * This many of the most recently written pages survive trimming. A commit writes the roots and the
 * small buckets last, and the next commit reads them on the main thread.
 */
const keptWrittenPages = 64;

/**
 * An off-heap page cache limited to `bytesMax`. Single pages live in frames, evicted by the clock
 * algorithm. Pages with overflow have their own buffers, evicted in LRU order. The memory of a
 * pinned page is never reused.
 */
export class PageCache {
  readonly #pageBytes: number;
  readonly #framesMax: number;
  readonly #frames: Page[] = [];
  /** Each page's frame plus one, or 0. An array suffices because page ids are dense. */
  #frameOf = new Int32Array(1024);
  /** Frames from here on have never been used. */
  #fresh = 0;
  /** Frames of invalidated pages. Reusing them keeps each commit's rewrites from growing the cache. */
  #forgotten: number[] = [];
  #hand = 0;
  /** A ring with the ids of the pages that were written last. */
  readonly #written = new Uint32Array(keptWrittenPages);
  #writtenAt = 0;
  readonly #large = new Map<number, Page>();
  readonly #largeBytesMax: number;
  #largeBytes = 0;
  /** The page with overflow that was used last. */
  #newest: Page | undefined;
  /** Evicted pages with overflow, by their length. */
  readonly #spares = new Map<number, Page[]>();
  #spareBytes = 0;

  constructor(pageBytes: number, bytesMax: number) {
    this.#pageBytes = pageBytes;
    this.#largeBytesMax = Math.floor(bytesMax / 4);
    const frames = Math.floor((bytesMax - this.#largeBytesMax) / pageBytes);
    this.#framesMax = Math.max(framesMin, frames);
  }

  get bytes(): number {
    return this.#frames.length * this.#pageBytes + this.#largeBytes;
  }

  has(id: number): boolean {
    return (id < this.#frameOf.length && this.#frameOf[id] !== 0) || this.#large.has(id);
  }

  find(id: number): Page | undefined {
    const frame = id < this.#frameOf.length ? this.#frameOf[id]! : 0;
    if (frame !== 0) {
      const page = this.#frames[frame - 1]!;
      page.used = true;
      return page;
    }
    return this.#large.size === 0 ? undefined : this.#findLarge(id);
  }

  #findLarge(id: number): Page | undefined {
    if (this.#newest?.id === id) return this.#newest;
    const page = this.#large.get(id);
    if (page === undefined) return undefined;
    page.used = true;
    this.#newest = page;
    this.#large.delete(id);
    this.#large.set(id, page);
    return page;
  }

  /** Assigns a frame to page `id`. The caller must fill it or call `forget`. */
  admit(id: number): Page {
    this.forget(id);
    const at = this.#takeFrame();
    const page = this.#frames[at]!;
    page.id = id;
    page.used = true;
    if (id >= this.#frameOf.length) this.#growTable(id);
    this.#frameOf[id] = at + 1;
    return page;
  }

  /** Like `admit`, for a page that a commit has built. */
  admitWritten(id: number): Page {
    this.#written[this.#writtenAt] = id;
    this.#writtenAt = (this.#writtenAt + 1) % keptWrittenPages;
    return this.admit(id);
  }

  /** Returns uninitialized memory for a page with overflow. The caller fills it and calls `admitLarge`. */
  allocateLarge(length: number, { isLeaf }: { readonly isLeaf: boolean }): Page {
    // Reuse memory only if the cache has room for several such pages. A reader may borrow a few at
    // once, and they must not overwrite each other.
    const isShared =
      isLeaf && length <= reusedBytesMax && 4 * reusedBytesMax <= this.#largeBytesMax;
    const spare = isShared ? this.#spares.get(length)?.pop() : undefined;
    if (spare !== undefined) {
      this.#spareBytes -= length;
      return spare;
    }
    const bytes = Buffer.allocUnsafeSlow(length);
    return new Page(bytes, wordsOf(bytes), 0, length, isShared);
  }

  #dropLarge(id: number, page: Page): void {
    this.#large.delete(id);
    this.#largeBytes -= page.length;
    if (this.#newest === page) this.#newest = undefined;
    if (!page.isShared || page.pins > 0) return;
    // Too many spares mean that the sizes in use have changed, or that many pages were rewritten.
    if (this.#spareBytes + page.length > spareBytesMax) this.#dropSpares();
    const spares = this.#spares.get(page.length);
    if (spares === undefined) this.#spares.set(page.length, [page]);
    else spares.push(page);
    this.#spareBytes += page.length;
  }

  #dropSpares(): void {
    this.#spares.clear();
    this.#spareBytes = 0;
  }

  /** Caches a page with overflow, unless it exceeds the budget for such pages. */
  admitLarge(page: Page): void {
    this.forget(page.id);
    if (page.length > this.#largeBytesMax) return;
    this.#large.set(page.id, page);
    page.used = true;
    this.#newest = page;
    this.#largeBytes += page.length;
    for (const [id, oldest] of this.#large) {
      if (this.#largeBytes <= this.#largeBytesMax) break;
      this.#dropLarge(id, oldest);
    }
  }

  /** Invalidates a cached page that no longer matches the file. */
  forget(id: number): void {
    const frame = id < this.#frameOf.length ? this.#frameOf[id]! : 0;
    if (frame !== 0) {
      const page = this.#frames[frame - 1]!;
      assert(page.pins === 0, "a pinned page is not forgotten", page.pins);
      page.id = -1;
      page.used = false;
      this.#frameOf[id] = 0;
      this.#forgotten.push(frame - 1);
    }
    const large = this.#large.get(id);
    if (large !== undefined) this.#dropLarge(id, large);
  }

  /** Returns false if the page is pinned, and therefore stays. */
  forgetUnlessPinned(id: number): boolean {
    if ((this.find(id)?.pins ?? 0) > 0) return false;
    this.forget(id);
    return true;
  }

  /** Drops the pages that were not used since the last call, and frees memory that is then spare. */
  trim(): void {
    // Finding a page marks it as used.
    for (const id of this.#written) this.find(id);
    for (const [id, page] of this.#large) {
      if (!page.used) this.#dropLarge(id, page);
      page.used = false;
    }
    this.#newest = undefined;
    this.#dropSpares();
    for (const page of this.#frames) {
      if (page.id >= 0 && !page.used && page.pins === 0) this.forget(page.id);
      page.used = false;
    }
    const heldCount = this.#fresh - this.#forgotten.length;
    const pinnedEnd = this.#frames.findLastIndex(({ pins }) => pins > 0) + 1;
    this.#shrink(Math.ceil(Math.max(2 * heldCount, pinnedEnd) / framesPerSlab) * framesPerSlab);
  }

  /**
   * Reduces the cache to `frameCount` frames, and moves the pages of the removed frames into free
   * ones.
   */
  #shrink(frameCount: number): void {
    if (frameCount >= this.#frames.length) return;
    const moved = this.#frames.splice(frameCount).filter(({ id }) => id >= 0);
    this.#forgotten = this.#forgotten.filter((at) => at < frameCount);
    this.#fresh = Math.min(this.#fresh, frameCount);
    this.#hand = 0;
    for (const from of moved) {
      this.#frameOf[from.id] = 0;
      const to = this.admit(from.id);
      from.bytes.copy(to.bytes, to.start, from.start, from.start + this.#pageBytes);
      to.used = false;
      from.id = -1;
    }
  }

  /** Memory comes in slabs, so that a small database takes little. */
  #grow(): void {
    const bytes = Buffer.allocUnsafeSlow(framesPerSlab * this.#pageBytes);
    const words = wordsOf(bytes);
    const count = Math.min(framesPerSlab, this.#framesMax - this.#frames.length);
    for (let at = 0; at < count; at++) {
      this.#frames.push(new Page(bytes, words, at * this.#pageBytes, this.#pageBytes, true));
    }
  }

  #takeFrame(): number {
    const forgotten = this.#forgotten.pop();
    if (forgotten !== undefined) return forgotten;
    if (this.#fresh === this.#frames.length && this.#frames.length < this.#framesMax) this.#grow();
    return this.#fresh < this.#frames.length ? this.#fresh++ : this.#evict();
  }

  #evict(): number {
    const frames = this.#frames;
    for (let looked = 0; looked <= 2 * frames.length; looked++) {
      const at = this.#hand;
      this.#hand = at + 1 === frames.length ? 0 : at + 1;
      const page = frames[at]!;
      if (page.pins > 0) continue;
      if (page.used) {
        page.used = false;
        continue;
      }
      if (page.id >= 0) this.#frameOf[page.id] = 0;
      return at;
    }
    throw new InvariantError("a few pages of the cache are not pinned");
  }

  #growTable(id: number): void {
    const grown = new Int32Array(Math.max(id + 1, 2 * this.#frameOf.length));
    grown.set(this.#frameOf);
    this.#frameOf = grown;
  }
}
