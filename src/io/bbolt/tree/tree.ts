// Applies a sorted batch of puts and deletes to one B+tree, by copy-on-write.
//
// bbolt loads the affected pages as nodes, changes them, and then rebalances and splits them
// (`rebalance` and `spill`). We do it in a single pass from left to right, which can pause between
// pages. Each level of the new tree has a "row" (level.ts): a queue of the elements that have not
// been written yet.
//
// - A changed leaf is merged with its operations into the lowest row.
// - When a row is long enough, its first elements are "emitted" as a new page, and a reference to
//   that page is added to the row above.
// - An unchanged subtree is kept by adding its old reference to the row above. The rows below must
//   be "closed" first, which means written out completely, so that the keys stay in order.
// - If closing a row would give a page that is less than a quarter full, the row "absorbs" the
//   elements of its right neighbour instead.
//
// Old pages are only read, so their readers are unaffected. No new branch has a single child,
// because bbolt panics when it rebalances one.
import { assert } from "../../../base/index.ts";
import type { Bucket } from "../format/bucket.ts";
import { childFor, leafHasKeyAt, leafLowerBound } from "../format/inode.ts";
import { isLone, isLong } from "../format/lone.ts";
import { bucketElement, headerBytes, Page } from "../format/page.ts";
import type { Pager } from "../pages/pager.ts";
import { Arena } from "./arena.ts";
import { Level } from "./level.ts";
import { writeLone } from "./lone.ts";
import { deleted, Operations } from "./operations.ts";
import { cut } from "./split.ts";
import { cutsOf } from "./touch.ts";
import { childrenOf, loadedHeightOf, sharedLeafPagesMax } from "./walk.ts";
import type { Work } from "./work.ts";

/** What a tree needs of the transaction that rewrites it. */
export interface PageSource {
  /** Allocates `pages` contiguous pages and returns the first id. */
  allocate(pages: number): number;
  /** Frees a page that the new tree no longer uses. */
  free(page: Page): void;
}

/** The root after a rewrite: a page id, or the only leaf of a bucket small enough to be inline. */
export type NewRoot = { readonly page: number } | { readonly inline: Buffer };

export interface TreeOptions {
  /** The fill factor for page splits, in [0.1, 1]. */
  readonly fill: number;
  readonly mayBeInline: boolean;
  /** The flags for inserted elements: 0, or `bucketElement` in the root tree. */
  readonly flags: number;
}

const noOperations = new Operations();
const noElements = Page.ofLength(headerBytes);

/**
 * Returns the children that operations [from, to) will change, and the right neighbours that they
 * may absorb. These are the pages to prefetch.
 */
function childrenFor(branch: Page, operations: Operations, from: number, to: number): number[] {
  const ids: number[] = [];
  for (let next = from, end = 0; next < to;) {
    const child = childFor(branch, operations.key(next));
    const start = Math.max(child, end);
    end = Math.min(branch.count, child + 2);
    ids.push(...childrenOf(branch, start, end));
    if (child + 1 === branch.count) break;
    next = Math.max(next + 1, operations.lowerBoundNear(branch.key(child + 1), next));
  }
  return ids;
}

/** Rewrites one tree. See touch.ts for `touch`, and format/lone.ts for "long" and "lone". */
export class TreeUpdate {
  readonly #pager: Pager;
  readonly #source: PageSource;
  readonly #operations: Operations;
  readonly #touch: Operations;
  readonly #options: TreeOptions;
  readonly #work: Work;
  readonly #levels: Level[] = [];
  /** Keys of new pages, for the rows above. */
  readonly #keys = new Arena();
  readonly #threshold: number;
  /** Whether the row now being closed ends where the tree ends. */
  #atRightEdge = false;

  constructor(
    pager: Pager,
    source: PageSource,
    changes: { readonly operations: Operations; readonly touch?: Operations | undefined },
    options: TreeOptions,
    work: Work,
  ) {
    this.#pager = pager;
    this.#source = source;
    this.#operations = changes.operations;
    this.#touch = changes.touch ?? noOperations;
    this.#options = options;
    this.#work = work;
    this.#threshold = Math.floor(pager.pageBytes * options.fill);
  }

  /** Returns the new root. It yields whenever the budget in `work` is used up. */
  *rewrite(bucket: Bucket): Generator<void, NewRoot> {
    if (bucket.inline !== undefined) {
      yield* this.#mergeLeaf(bucket.inline, 0, this.#operations.count);
    } else {
      // The path to the first change must be read anyway.
      const first = this.#operations.count > 0 ? this.#operations.key(0) : undefined;
      const height = yield* loadedHeightOf(this.#pager, bucket.root, first, this.#work);
      yield* this.#merge(bucket.root, height, 0, this.#operations.count, 0, this.#touch.count);
    }
    return yield* this.#finish();
  }

  /** Releases the pages of a rewrite that will not be finished. */
  abandon(): void {
    for (const level of this.#levels) level.abandon();
  }

  #level(height: number): Level {
    while (this.#levels.length <= height) this.#levels.push(new Level(this.#levels.length));
    return this.#levels[height]!;
  }

  #pageAt(id: number, height: number, mayBeHead = false): Page {
    const page = mayBeHead ? this.#pager.pageOrHead(id) : this.#pager.page(id);
    if (page.isLeaf === (height === 0)) return page;
    throw this.#pager.corrupt(id, `page ${id}: not at the depth of its neighbours`);
  }

  /**
   * Replaces the subtree at page `id`, applying operations [from, to) and touches [touchFrom,
   * touchTo). Its elements end up in the rows, and its changed pages are freed.
   */
  *#merge(
    id: number,
    height: number,
    from: number,
    to: number,
    touchFrom: number,
    touchTo: number,
  ): Generator<void, void> {
    const cuts = height === 0 ? cutsOf(this.#touch, touchFrom, touchTo) : undefined;
    const isTouched = cuts !== undefined;
    const page = this.#pageAt(id, height, !isTouched);
    if (isLone(page)) return yield* this.#mergeLone(page, from, to, isTouched);
    this.#work.left -= 1 + page.overflow;
    this.#source.free(page);
    page.pins++;
    try {
      if (isTouched && from === to) this.#cutLeaf(page, cuts);
      else if (height === 0) yield* this.#mergeLeaf(page, from, to);
      else yield* this.#mergeBranch(page, height, from, to, touchFrom, touchTo);
    } finally {
      page.pins--;
    }
    if (this.#work.left <= 0) yield;
  }

  /**
   * Descends into each child that has operations or touches, and keeps the children between them.
   */
  *#mergeBranch(
    page: Page,
    height: number,
    from: number,
    to: number,
    touchFrom: number,
    touchTo: number,
  ): Generator<void, void> {
    const { count } = page;
    const changed = { ids: childrenFor(page, this.#operations, from, to) };
    if (this.#work.prefetch?.({ ...changed, spanMax: sharedLeafPagesMax }) === true) yield;
    const touched = { ids: childrenFor(page, this.#touch, touchFrom, touchTo) };
    if (this.#work.prefetch?.(touched) === true) yield;
    let next = from;
    let nextTouch = touchFrom;
    for (let child = 0; child < count;) {
      let target = next < to ? childFor(page, this.#operations.key(next)) : count;
      if (nextTouch < touchTo) {
        target = Math.min(target, childFor(page, this.#touch.key(nextTouch)));
      }
      if (target < child) throw this.#pager.corrupt(page.id, `page ${page.id}: keys out of order`);
      this.#keep(page, child, target, height);
      child = target;
      if (child === count) break;
      let end = to;
      let touchEnd = touchTo;
      if (child + 1 < count) {
        const bound = page.key(child + 1);
        end = Math.min(to, this.#operations.lowerBoundNear(bound, next));
        touchEnd = Math.min(touchTo, this.#touch.lowerBound(bound, nextTouch));
      }
      const isUnchangedLeaf = height === 1 && next === end;
      if (isUnchangedLeaf && cutsOf(this.#touch, nextTouch, touchEnd) === undefined) {
        this.#keep(page, child, child + 1, height);
      } else yield* this.#merge(page.child(child), height - 1, next, end, nextTouch, touchEnd);
      next = end;
      nextTouch = touchEnd;
      child++;
    }
  }

  /**
   * Merges operations [from, to) with a leaf that has one long element. They go before or after the
   * element, or replace it.
   */
  *#mergeLone(page: Page, from: number, to: number, isTouched: boolean): Generator<void, void> {
    const operations = this.#operations;
    const { id } = page;
    const keyLength = page.leafKeyLength(0);
    const keyStart = this.#keys.allocate(keyLength);
    const { chunk } = this.#keys;
    page.bytes.copy(chunk, keyStart, page.leafKeyStart(0), page.leafKeyStart(0) + keyLength);
    const key = chunk.subarray(keyStart, keyStart + keyLength);
    const at = Math.min(to, operations.lowerBound(key, from));
    const isReplaced = at < to && Buffer.compare(operations.key(at), key) === 0;
    if (isReplaced || isTouched) this.#source.free(page);
    this.#work.left--;
    if (!isReplaced) {
      yield* this.#mergeLeaf(noElements, from, at);
      this.#close(0);
      if (isTouched) {
        // Such a page has its own memory, which the cache never reuses.
        const row = this.#level(0);
        row.push(page.bytes, page.leafKeyStart(0), keyLength, page.leafValueLength(0), 0);
        yield* this.#emitLone(row);
      } else this.#level(1).push(chunk, keyStart, keyLength, id, 0);
    }
    yield* this.#mergeLeaf(noElements, isReplaced ? from : at, to);
  }

  /** Merges operations [from, to) with the elements of a leaf. */
  *#mergeLeaf(page: Page, from: number, to: number): Generator<void, void> {
    const operations = this.#operations;
    const level = this.#level(0);
    const { flags } = this.#options;
    let at = 0;
    for (let next = from; next < to; next++) {
      if (at < page.count) at = this.#passOver(page, at, operations.key(next));
      const valueLength = operations.valueLength(next);
      if (valueLength !== deleted) {
        const start = operations.keyStart(next);
        const keyLength = operations.keyLength(next);
        const isAlone = isLong(keyLength, valueLength);
        if (isAlone) this.#close(0);
        level.push(operations.chunk(next), start, keyLength, valueLength, flags);
        if (isAlone) {
          yield* this.#emitLone(level);
        } else if (level.size > 2 * this.#pager.pageBytes) {
          this.#emitLong(0);
          if (this.#work.left <= 0) yield;
        }
      }
    }
    level.take(page, at, page.count);
    this.#emitLong(0);
  }

  /** Rewrites an unchanged leaf, and ends a new leaf at each of the positions in `cuts`. */
  #cutLeaf(page: Page, cuts: readonly number[]): void {
    const row = this.#level(0);
    let at = 0;
    for (const position of cuts) {
      const end = Math.min(position, page.count);
      row.take(page, at, end);
      // Keep a leaf that moves unchanged in one piece. If bbolt wrote it with several long
      // elements, `#close` would give each its own leaf, which takes more pages.
      const isMovedWhole = end - at === page.count && row.count === page.count;
      if (isMovedWhole && row.count > 0) this.#emit(row, row.count);
      else this.#close(0);
      at = end;
    }
    row.take(page, at, page.count);
    this.#emitLong(0);
  }

  /** Keeps the elements before `key` and drops the one equal to it. Returns the next position. */
  #passOver(page: Page, from: number, key: Uint8Array): number {
    const found = leafLowerBound(page, key, from);
    this.#level(0).take(page, from, found);
    if (!leafHasKeyAt(page, found, key)) return found;
    const isBucket = page.leafFlags(found) === bucketElement;
    assert(
      isBucket === (this.#options.flags === bucketElement),
      "a bucket and a value do not change places",
    );
    return found + 1;
  }

  /** Keeps children [from, to) of a branch unchanged, unless a small neighbour must absorb them. */
  #keep(page: Page, from: number, to: number, height: number): void {
    for (let at = from; at < to; at++) {
      if (this.#isClean(height - 1)) {
        this.#level(height).take(page, at, to);
        this.#emitLong(height);
        return;
      }
      this.#keepOne(page, at, height);
    }
  }

  /** Whether all rows up to this height are empty. */
  #isClean(height: number): boolean {
    for (let below = 0; below <= height; below++) {
      if ((this.#levels[below]?.count ?? 0) > 0) return false;
    }
    return true;
  }

  /**
   * Keeps one child while lower rows still have elements. Either those rows are closed, or the
   * child is absorbed into them.
   */
  #keepOne(parent: Page, at: number, height: number): void {
    const below = height - 1;
    for (let lower = 0; lower < below; lower++) {
      // Absorbing descends the neighbour's left edge, and so reaches that row.
      if (this.#level(lower).isSingleChild) return this.#absorb(parent.child(at), below);
      this.#close(lower);
    }
    const row = this.#level(below);
    if (row.count > 0 && this.#isUnderfull(row) && !this.#isLoneLeaf(parent.child(at), below)) {
      this.#absorb(parent.child(at), below);
    } else {
      this.#close(below);
      this.#level(height).take(parent, at, at + 1);
    }
  }

  #isLoneLeaf(id: number, height: number): boolean {
    return height === 0 && isLone(this.#pageAt(id, height, true));
  }

  /** Absorbs a page into a row that would otherwise produce an underfull page. */
  #absorb(id: number, height: number): void {
    const page = this.#pageAt(id, height);
    this.#work.left -= 1 + page.overflow;
    this.#source.free(page);
    if (height === 0) {
      this.#level(0).take(page, 0, page.count);
    } else {
      page.pins++;
      try {
        this.#keep(page, 0, page.count, height);
      } finally {
        page.pins--;
      }
    }
    this.#emitLong(height);
    if (!this.#isUnderfull(this.#level(height))) this.#close(height);
  }

  #isUnderfull(row: Level): boolean {
    return row.size < this.#pager.pageBytes / 4 || (row.height > 0 && row.count < 2);
  }

  /** Writes pages from a row until about two pages' worth is left for `#close` to divide. */
  #emitLong(height: number): void {
    const row = this.#level(height);
    while (row.size > 2 * this.#pager.pageBytes) {
      const lone = this.#countBeforeLone(row);
      const count = lone >= 0 ? lone : row.count;
      if (lone === 0) this.#emit(row, 1);
      else if (count > 4)
        this.#emit(
          row,
          cut(count, 16, this.#threshold, (at) => row.elementSize(at)),
        );
      else if (lone > 0) this.#emit(row, lone);
      else return;
    }
  }

  /** How many elements of a row come before the first long one; -1 when there is none. */
  #countBeforeLone(row: Level): number {
    if (row.height > 0 || !isLong(0, row.size)) return -1;
    for (let at = 0; at < row.count; at++) {
      if (isLong(0, row.elementSize(at) - headerBytes)) return at;
    }
    return -1;
  }

  /** Writes the rest of a row as pages. */
  #close(height: number): void {
    const row = this.#levels[height];
    if (row === undefined) return;
    this.#emitLong(height);
    while (row.count > 0) {
      const isLast = row.size <= this.#pager.pageBytes || row.count <= 4;
      // Split evenly inside the tree. At its right edge, fill the page, because the next batch will append.
      const threshold = this.#atRightEdge ? this.#threshold : row.size / 2;
      this.#emit(
        row,
        isLast ? row.count : cut(row.count, 16, threshold, (at) => row.elementSize(at)),
      );
    }
  }

  /** Writes the first `count` elements of a row as a page, and adds that page to the parent row. */
  #emit(row: Level, count: number): void {
    const keyLength = row.firstKeyLength;
    const above = this.#level(row.height + 1);
    const keyStart = this.#keys.allocate(keyLength);
    row.firstSource.copy(this.#keys.chunk, keyStart, row.firstStart, row.firstStart + keyLength);
    const { chunk } = this.#keys;
    above.push(chunk, keyStart, keyLength, this.#writePage(row, count), 0);
  }

  /** Like `#emit`, for the only element of a leaf row, in pieces. */
  *#emitLone(row: Level): Generator<void, void> {
    assert(row.count === 1, "a long element stands alone", row.count);
    const { pageBytes } = this.#pager;
    const [source, start, keyLength] = [row.firstSource, row.firstStart, row.firstKeyLength];
    const valueLength = row.elementSize(0) - headerBytes - keyLength;
    const pages = Math.ceil(row.size / pageBytes);
    const id = this.#source.allocate(pages);
    const keyStart = this.#keys.allocate(keyLength);
    source.copy(this.#keys.chunk, keyStart, start, start + keyLength);
    this.#level(1).push(this.#keys.chunk, keyStart, keyLength, id, 0);
    const element = { source, start, keyLength, valueLength };
    yield* writeLone(this.#pager, element, { id, pages }, this.#work);
    row.consume(1, row.size);
  }

  #writePage(row: Level, count: number): number {
    const { pageBytes, writer } = this.#pager;
    assert(count < 0xffff, "a page holds fewer than 65535 elements", count);
    const size = row.sizeOfFirst(count);
    const pages = Math.ceil(size / pageBytes);
    const id = this.#source.allocate(pages);
    const start = writer.stage(id, pages);
    row.write(count, writer, start, { id, length: pages * pageBytes }, pages - 1);
    this.#pager.publish(id, start, pages);
    row.consume(count, size);
    this.#work.left -= pages;
    return id;
  }

  /** Closes the rows from the bottom up, until only the root page is left. */
  *#finish(): Generator<void, NewRoot> {
    this.#atRightEdge = true;
    for (let height = 0; ; height++) {
      const row = this.#level(height);
      if (row.isSingleChild) this.#absorbLeft(row);
      if (this.#levels.every((one) => one.height <= height || one.count === 0)) {
        const root = this.#rootFrom(row);
        if (root !== undefined) return root;
      }
      this.#close(height);
      if (this.#work.left <= 0) yield;
    }
  }

  /** Puts the elements of a row's left neighbour before its single child, if there is a neighbour. */
  #absorbLeft(row: Level): void {
    const above = this.#levels.find((one) => one.height > row.height && one.count > 0);
    if (above === undefined) return;
    const [keyLength, child] = [row.firstKeyLength, row.firstChild];
    const keyStart = this.#keys.allocate(keyLength);
    const { chunk } = this.#keys;
    row.firstSource.copy(chunk, keyStart, row.firstStart, row.firstStart + keyLength);
    row.consume(1, row.size);
    // Flush first, because the neighbour may be a page that this commit has just built.
    this.#pager.writer.flush();
    for (let height = above.height - 1; height >= row.height; height--) {
      const page = this.#pageAt(this.#level(height + 1).popChild(), height);
      this.#source.free(page);
      this.#level(height).take(page, 0, page.count);
    }
    row.push(chunk, keyStart, keyLength, child, 0);
  }

  /** Returns the root if the topmost row fits into one page. */
  #rootFrom(row: Level): NewRoot | undefined {
    const { pageBytes } = this.#pager;
    assert(row.height === 0 || row.count > 0, "only a tree without any element is empty");
    // A branch with a single child is redundant, so the child becomes the root.
    if (row.isSingleChild) {
      const page = row.firstChild;
      row.abandon();
      return { page };
    }
    const mayBeInline = this.#options.mayBeInline && row.height === 0 && !row.hasBuckets;
    if (mayBeInline && row.size <= pageBytes / 4) return { inline: this.#inlineFrom(row) };
    if (row.size > pageBytes && row.count > 4) return undefined;
    return { page: this.#writePage(row, row.count) };
  }

  #inlineFrom(row: Level): Buffer {
    const size = row.size;
    const bytes = Buffer.allocUnsafeSlow((size + 3) & ~3);
    const words = new Uint32Array(bytes.buffer, 0, bytes.length >> 2);
    row.write(row.count, { bytes, words }, 0, { id: 0, length: size }, 0);
    row.consume(row.count, size);
    return bytes.subarray(0, size);
  }
}
