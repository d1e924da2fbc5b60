// Builds the freelist when a file is opened.
import { type Meta, noFreelist } from "./format/meta.ts";
import { headerBytes, type Page, pageFlag } from "./format/page.ts";
import { Freelist } from "./pages/freelist.ts";
import type { Pager } from "./pages/pager.ts";
import { walkBuckets } from "./tree/walk.ts";
import type { Work } from "./tree/work.ts";

/** Reads the stored freelist page. Throws CorruptFileError. */
export function freelistFromFile(pager: Pager, meta: Meta): Freelist {
  const ids = decodeFreelist(pager.rawPage(meta.freelist), meta.highWater);
  if (typeof ids === "string") throw pager.corrupt(meta.freelist, ids);
  const freelist = new Freelist(meta.txid);
  for (const id of ids) freelist.addFree(id, 1);
  return freelist;
}

/** Walks the tree of `meta`, then adds every unreachable page to the freelist. Returns their number. */
export function* addUnreachablePages(
  pager: Pager,
  meta: Meta,
  freelist: Freelist,
  work: Work,
): Generator<void, number> {
  const used = new Uint8Array(meta.highWater);
  used.fill(1, 0, 2);
  if (meta.freelist !== noFreelist) {
    const { id, overflow } = pager.rawPage(meta.freelist);
    used.fill(1, id, id + overflow + 1);
  }
  yield* walkBuckets(pager, meta.root, meta.highWater, work, (page) => {
    const end = page.id + page.overflow + 1;
    if (end > meta.highWater) {
      throw pager.corrupt(page.id, `page ${page.id}: beyond the high-water mark`);
    }
    for (let id = page.id; id < end; id++) {
      if (used[id] !== 0) throw pager.corrupt(page.id, `page ${id}: multiple references`);
      used[id] = 1;
    }
  });
  const freeBefore = freelist.freeCount;
  for (let id = 2; id < meta.highWater;) {
    let end = id;
    while (end < meta.highWater && used[end] === 0) end++;
    if (end > id) freelist.addFree(id, end - id);
    id = end + 1;
  }
  return freelist.freeCount - freeBefore;
}

// Decodes a stored freelist (bbolt/internal/freelist/shared.go), with a short or a long count.
// Commits never write one. Neither do etcd's, because it sets NoFreelistSync.
/** The page ids a freelist page holds, ascending; or what is wrong with it. */
export function decodeFreelist(page: Page, highWater: number): number[] | string {
  if (page.flags !== pageFlag.freelist) {
    return `invalid freelist page: ${page.id}, page type is ${page.flags.toString(16)}`;
  }
  const firstWord = (page.start + headerBytes) >> 2;
  const u64 = (at: number): number =>
    page.words[firstWord + 2 * at]! + page.words[firstWord + 2 * at + 1]! * 2 ** 32;
  // A count of 0xffff says that the first id is the real count.
  const isLong = page.count === 0xffff;
  const capacity = Math.floor((page.length - headerBytes) / 8);
  const first = isLong ? 1 : 0;
  if (first > capacity) return `page ${page.id}: a freelist too short for its own count`;
  const count = isLong ? u64(0) : page.count;
  if (first + count > capacity) return `page ${page.id}: ${count} free pages do not fit`;
  const ids: number[] = [];
  let previous = 1;
  for (let at = first; at < first + count; at++) {
    const id = u64(at);
    if (id <= previous || id >= highWater) return `page ${page.id}: free page ${id} out of order`;
    ids.push(id);
    previous = id;
  }
  return ids;
}
