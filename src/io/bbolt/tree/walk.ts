// Walking all pages of a tree in key order, in steps.
import { type Bucket, decodeBucket } from "../format/bucket.ts";
import { childFor } from "../format/inode.ts";
import { bucketElement, type Page } from "../format/page.ts";
import type { PageRequest } from "../pages/page-loader.ts";
import type { Pager } from "../pages/pager.ts";
import { RunReader } from "../pages/run-reader.ts";
import type { Work } from "./work.ts";

/** No valid tree is higher, because each level at least doubles the number of pages. */
export const heightMax = 48;

/**
 * A leaf that we write with more pages than this has only one element, and a commit reads only its
 * first page.
 */
export const sharedLeafPagesMax = 64;

export interface WalkOptions {
  /** Pages that hold only keys below this one are skipped. */
  readonly from?: Uint8Array | undefined;
  /** Visiting more pages than this means that the tree has a cycle. */
  readonly pagesMax: number;
}

/**
 * Calls `visit` with each branch and leaf page below `root`, a branch before its children; the page
 * is borrowed during the call. `visit` returns false to end the walk. Yields when the work is used
 * up. Throws CorruptFileError.
 */
export function* walkTree(
  pager: Pager,
  root: number,
  options: WalkOptions,
  work: Work,
  visit: (page: Page) => boolean,
): Generator<void, void> {
  const reader = new RunReader(pager);
  const rows: { ids: number[]; at: number }[] = [{ ids: [root], at: 0 }];
  let leafDepth = -1;
  let pages = 0;
  let isLeftEdge = options.from !== undefined;
  for (let row = rows.at(-1); row !== undefined; row = rows.at(-1)) {
    if (row.at === row.ids.length) {
      rows.pop();
      continue;
    }
    const id = row.ids[row.at]!;
    // Cache the branches, which are few and reused. Leaves are many and read once, so they bypass the cache.
    const page = rows.length === leafDepth ? reader.read(row.ids, row.at) : pager.page(id);
    row.at++;
    pages += page.overflow + 1;
    if (pages > options.pagesMax || rows.length > heightMax) {
      throw pager.corrupt(id, `page ${id}: the tree has a cycle`);
    }
    if (!visit(page)) return;
    if (page.isLeaf) {
      leafDepth = rows.length;
      isLeftEdge = false;
    } else {
      rows.push({ ids: childrenOf(page, isLeftEdge ? childFor(page, options.from!) : 0), at: 0 });
    }
    work.left -= page.overflow + 1;
    const mustWait = !page.isLeaf && work.prefetch?.(rows.at(-1)!) === true;
    if (mustWait || work.left <= 0) yield;
  }
}

export function childrenOf(page: Page, from = 0, to = page.count): number[] {
  const ids: number[] = [];
  for (let at = from; at < to; at++) ids.push(page.child(at));
  return ids;
}

/**
 * Returns the number of branches on the way from `root` to the leaf of `key`, or to the first leaf. Yields
 * each page before it reads it.
 */
export function* pathTo(
  pager: Pager,
  root: number,
  key: Uint8Array | undefined,
): Generator<PageRequest, number> {
  for (let id = root, height = 0; height <= heightMax; height++) {
    yield { ids: [id], spanMax: sharedLeafPagesMax };
    const page = pager.pageOrHead(id);
    if (page.isLeaf) return height;
    id = page.child(key === undefined ? 0 : childFor(page, key));
  }
  throw pager.corrupt(root, `page ${root}: the tree is too deep or has a cycle`);
}

/** Like `pathTo`, but yields only while a page on the way is being loaded. */
export function* loadedHeightOf(
  pager: Pager,
  root: number,
  key: Uint8Array | undefined,
  work: Work,
): Generator<void, number> {
  const path = pathTo(pager, root, key);
  for (;;) {
    const step = path.next();
    if (step.done === true) return step.value;
    if (work.prefetch?.(step.value) === true) yield;
  }
}

/** Walks the tree at `root` and, recursively, the trees of its buckets. */
export function* walkBuckets(
  pager: Pager,
  root: number,
  pagesMax: number,
  work: Work,
  visit: (page: Page) => void,
): Generator<void, void> {
  const roots = [root];
  for (let next = roots.pop(); next !== undefined; next = roots.pop()) {
    yield* walkTree(pager, next, { pagesMax }, work, (page) => {
      visit(page);
      if (page.isLeaf) {
        for (let at = 0; at < page.count; at++) {
          if (page.leafFlags(at) === bucketElement) {
            const below = bucketAt(pager, page, at).root;
            if (below !== 0) roots.push(below);
          }
        }
      }
      return true;
    });
  }
}

/** Decodes the bucket stored in a leaf element. Throws CorruptFileError. */
export function bucketAt(pager: Pager, page: Page, at: number): Bucket {
  const bucket = decodeBucket(page.value(at));
  if (typeof bucket !== "string") return bucket;
  throw pager.corrupt(page.id, `page ${page.id}: element ${at}: ${bucket}`);
}
