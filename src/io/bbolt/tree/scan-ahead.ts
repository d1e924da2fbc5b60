// Finds the pages that a scan or some lookups will read, so that they can be loaded in the
// background, and the reads then do not block the thread.
//
// A page's children are known only once the page is loaded. These generators therefore descend the
// tree one level at a time: they yield the IDs that they need on a level, the caller loads those
// pages, and the generator reads them to find the next level.
//
// A page's "span" is its length in pages: one, plus its overflow pages.
import { ownBytes } from "../../../base/index.ts";
import type { Bucket } from "../format/bucket.ts";
import { childFor } from "../format/inode.ts";
import type { Page } from "../format/page.ts";
import type { PageRequest } from "../pages/page-loader.ts";
import type { Pager } from "../pages/pager.ts";
import { heightMax, pathTo } from "./walk.ts";

/**
 * The most leaf pages that are loaded ahead of a scan at once. That is enough for about two steps
 * of a scan. The value affects only speed.
 */
const aheadPages = 1024;
/** Branch pages to load ahead of a scan. */
const aheadBranches = 32;

/** A page and its position in its parent branch. */
interface Child {
  readonly id: number;
  readonly parent: number;
  readonly position: number;
}

/**
 * Yields the pages that a scan starting at `from` will read next, one tree level at a time. The
 * caller must load each level before it resumes the generator. Returns the first key beyond the
 * loaded leaves, or undefined if they reach the end of the bucket.
 */
export function* pagesAhead(
  pager: Pager,
  bucket: Bucket,
  from: Uint8Array,
): Generator<PageRequest, Uint8Array | undefined> {
  if (bucket.inline !== undefined) return undefined;
  let ids = [bucket.root];
  let row: Child[] = [];
  let end: Child | undefined;
  for (let height = yield* pathTo(pager, bucket.root, from); height > 0; height--) {
    const countMax = height === 1 ? aheadPages : aheadBranches;
    row = childrenFrom(pager, ids, from, countMax + 1);
    if (row.length > countMax) end = row.pop();
    ids = row.map(({ id }) => id);
    // Height 1 means that the children are leaves. Branches rarely overflow, so only their first
    // page is loaded.
    yield height === 1 ? { ids, pagesMax: aheadPages } : { ids, spanMax: 1 };
  }
  // Overflow pages count toward `pagesMax`, so the loader may have stopped before the last leaf.
  // Repeat its count to find out where.
  let pages = 0;
  for (const [at, child] of row.entries()) {
    if (pages >= aheadPages) {
      end = child;
      break;
    }
    // A leaf has no overflow if another leaf starts on the next page, so its header need not be read.
    pages += row[at + 1]?.id === child.id + 1 ? 1 : spanOf(pager, child.id);
  }
  return end && ownBytes(pager.page(end.parent).key(end.position));
}

/**
 * Like `pagesAhead`, but for the leaves that contain these keys. The loader stops after about
 * `pagesMax` leaf pages, so the leaves of the last keys may not be loaded.
 */
export function* pagesOfKeys(
  pager: Pager,
  bucket: Bucket,
  keys: readonly Uint8Array[],
  pagesMax: number,
): Generator<PageRequest, void> {
  if (bucket.inline !== undefined || keys.length === 0) return;
  let pageOfKey = keys.map(() => bucket.root);
  for (let height = yield* pathTo(pager, bucket.root, keys[0]); height > 0; height--) {
    pageOfKey = pageOfKey.map((id, at) => {
      const page = branchAt(pager, id);
      return page.child(childFor(page, keys[at]!));
    });
    const ids = [...new Set(pageOfKey)];
    yield height === 1 ? { ids, pagesMax } : { ids, spanMax: 1 };
  }
}

export interface LeafSize {
  readonly id: number;
  readonly bytes: number;
  /** The lowest key that belongs in a later leaf. It is undefined for the last leaf. */
  readonly end: Uint8Array | undefined;
}

/**
 * Finds a key's leaf and its size, from which a compaction estimates how much space it needs to
 * rewrite the leaf. The size includes the right neighbour, which a leaf absorbs when it becomes
 * small.
 *
 * To avoid reading large leaves, any page with overflow is assumed to be a leaf. Use this only for
 * a bucket whose keys are too short to make a branch overflow, such as the revisions in "key".
 */
export function leafSize(pager: Pager, bucket: Bucket, key: Uint8Array): LeafSize {
  if (bucket.inline !== undefined) return { id: 0, bytes: 0, end: undefined };
  let id = bucket.root;
  let end: Uint8Array | undefined;
  let neighbour: number | undefined;
  for (let depth = 0; depth <= heightMax; depth++) {
    const span = spanOf(pager, id);
    if (span > 1 || pager.page(id).isLeaf) {
      const absorbed = neighbour === undefined ? 0 : spanOf(pager, neighbour);
      return { id, bytes: (span + absorbed) * pager.pageBytes, end };
    }
    const branch = pager.page(id);
    const at = childFor(branch, key);
    id = branch.child(at);
    neighbour = at + 1 < branch.count ? branch.child(at + 1) : undefined;
    if (neighbour !== undefined) end = ownBytes(branch.key(at + 1));
  }
  throw pager.corrupt(id, `page ${id}: the tree is too deep`);
}

const spanOf = (pager: Pager, id: number): number =>
  pager.isCached(id) ? pager.page(id).overflow + 1 : pager.spanOf(id);

function branchAt(pager: Pager, id: number): Page {
  const page = pager.page(id);
  if (!page.isLeaf) return page;
  throw pager.corrupt(id, `page ${id}: not at the depth of its neighbours`);
}

function childrenFrom(pager: Pager, ids: number[], from: Uint8Array, countMax: number): Child[] {
  const children: Child[] = [];
  for (const parent of ids) {
    const page = branchAt(pager, parent);
    for (let position = childFor(page, from); position < page.count; position++) {
      if (children.push({ id: page.child(position), parent, position }) === countMax)
        return children;
    }
  }
  return children;
}
