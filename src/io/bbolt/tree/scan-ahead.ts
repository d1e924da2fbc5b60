// Finds the pages that a scan will read next, so that they can be loaded while other work goes on.
import { ownBytes } from "../../../base/index.ts";
import type { Bucket } from "../format/bucket.ts";
import { childFor } from "../format/inode.ts";
import { gapPagesMax } from "../pages/extents.ts";
import type { Pager } from "../pages/pager.ts";
import { heightOf } from "./walk.ts";

/** Pages loaded ahead of a scan at a time. A step of a scan reads about half as many. */
const aheadPages = 1024;
/** Enough to lead to so many leaves. */
const aheadBranches = 32;
/** A damaged page may claim any length. */
const spanPagesMax = 16 * aheadPages;

/** A page, and where its branch names it. */
interface Child {
  readonly id: number;
  readonly parent: number;
  readonly position: number;
}

/**
 * Yields lists of pages, each to be loaded before the next is asked for. They hold the elements from
 * `from` on. Returns the first key that they leave out, or undefined at the bucket's end.
 */
export function* pagesAhead(
  pager: Pager,
  bucket: Bucket,
  from: Uint8Array,
): Generator<number[], Uint8Array | undefined> {
  if (bucket.inline !== undefined) return undefined;
  let ids = [bucket.root];
  let row: Child[] = [];
  let end: Child | undefined;
  for (let height = heightOf(pager, bucket.root, from); height > 0; height--) {
    const countMax = height === 1 ? aheadPages : aheadBranches;
    row = childrenFrom(pager, ids, from, countMax + 1);
    if (row.length > countMax) end = row.pop();
    ids = row.map(({ id }) => id);
    yield ids;
  }
  // Only the first page of a long leaf says how many follow it.
  const overflow: number[] = [];
  let pages = 0;
  for (let at = 0; at < row.length; at++) {
    if (pages >= aheadPages) {
      end = row[at];
      break;
    }
    const id = ids[at]!;
    const distance = pager.isCached(id) ? 1 : (ids[at + 1] ?? 0) - id;
    const isLoaded = distance > 0 && distance <= gapPagesMax;
    const span = isLoaded ? distance : Math.min(pager.spanOf(id), spanPagesMax);
    for (let more = 1; more < span && !isLoaded; more++) overflow.push(id + more);
    pages += span;
  }
  yield overflow;
  return end && ownBytes(pager.page(end.parent).key(end.position));
}

function childrenFrom(pager: Pager, ids: number[], from: Uint8Array, countMax: number): Child[] {
  const children: Child[] = [];
  for (const parent of ids) {
    const page = pager.page(parent);
    if (page.isLeaf)
      throw pager.corrupt(parent, `page ${parent}: not at the depth of its neighbours`);
    for (let position = childFor(page, from); position < page.count; position++) {
      if (children.push({ id: page.child(position), parent, position }) === countMax)
        return children;
    }
  }
  return children;
}
