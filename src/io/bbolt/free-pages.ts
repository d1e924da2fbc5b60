// Finds a file's free pages, from the stored list or in steps by walking the tree, and erases them.
import type { DiskFile } from "../host/index.ts";
import { type Meta, noFreelist } from "./format/meta.ts";
import { Freelist } from "./pages/freelist.ts";
import type { Pager } from "./pages/pager.ts";
import { walkBuckets } from "./tree/walk.ts";
import type { Work } from "./tree/work.ts";
import { decodeFreelist } from "./freelist-page.ts";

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

/**
 * Overwrites up to `pages` free pages with zeros, from page `from` on. Returns the page at which to
 * continue, or undefined at the end.
 */
export function eraseFreePages(
  file: DiskFile,
  { highWater, pageBytes }: Meta,
  freelist: Freelist,
  { from, pages }: { from: number; pages: number },
): number | undefined {
  const zeros = new Uint8Array(pageBytes);
  for (let id = from, left = pages; id < highWater; id++) {
    if (!freelist.isFree(id)) continue;
    if (left-- === 0) return id;
    file.write(zeros, id * pageBytes);
  }
  return undefined;
}
