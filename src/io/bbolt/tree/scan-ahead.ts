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

interface Child {
  readonly id: number;
  readonly key: Uint8Array;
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
  let row: Child[] = [{ id: bucket.root, key: from }];
  let end: Uint8Array | undefined;
  for (let height = heightOf(pager, bucket.root, from); height > 0; height--) {
    const countMax = height === 1 ? aheadPages : aheadBranches;
    row = childrenFrom(pager, row, from, countMax + 1);
    if (row.length > countMax) end = row.pop()!.key;
    yield row.map(({ id }) => id);
  }
  // Only the first page of a long leaf says how many follow it.
  const overflow: number[] = [];
  let pages = 0;
  for (const [at, { id, key }] of row.entries()) {
    if (pages >= aheadPages) {
      end = key;
      break;
    }
    const distance = (row[at + 1]?.id ?? 0) - id;
    const isLoaded = distance > 0 && distance <= gapPagesMax;
    const span = isLoaded ? distance : Math.min(pager.spanOf(id), spanPagesMax);
    for (let more = 1; more < span && !isLoaded; more++) overflow.push(id + more);
    pages += span;
  }
  yield overflow;
  return end;
}

function childrenFrom(pager: Pager, row: Child[], from: Uint8Array, countMax: number): Child[] {
  const children: Child[] = [];
  for (const { id } of row) {
    const page = pager.page(id);
    if (page.isLeaf) throw pager.corrupt(id, `page ${id}: not at the depth of its neighbours`);
    for (let at = childFor(page, from); at < page.count; at++) {
      if (children.push({ id: page.child(at), key: ownBytes(page.key(at)) }) === countMax) {
        return children;
      }
    }
  }
  return children;
}
