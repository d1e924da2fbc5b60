// Plans a step of defragmentation: it finds the tree nodes that are stored in a range of the file,
// so that the next commit can move them and leave the range free.
import { headerBytes, keyBytesMax, Page, pageFlag } from "../format/page.ts";
import type { Freelist, PageRange } from "../pages/freelist.ts";
import type { Pager } from "../pages/pager.ts";
import type { DatabaseView } from "../view.ts";
import type { Operations } from "./operations.ts";
import { TouchList } from "./touch.ts";
import { pathTo } from "./walk.ts";
import type { Work } from "./work.ts";

const prefetchedPages = 256;

export interface SlidePlan {
  readonly touch: Map<string, Operations>;
  /** From the start of the first node to the end of the last one. */
  readonly vacate: PageRange;
  /** The pages of those nodes. */
  readonly pages: number;
}

interface Source {
  readonly pager: Pager;
  readonly freelist: Freelist;
  /** The last committed state. Commits may replace it whenever the planner yields. */
  view(): DatabaseView;
}

/**
 * Plans to move the first node at or after page `from`, and all nodes that begin less than `span`
 * pages after it. Returns undefined if there is no such node.
 */
export function* planSlide(
  source: Source,
  { from, span }: { readonly from: number; readonly span: number },
  work: Work,
): Generator<void, SlidePlan | undefined> {
  const { freelist } = source;
  const finder = new NodeFinder(source);
  const vacate = { from: Infinity, to: 0 };
  let pages = 0;
  let prefetchedTo = 0;
  for (let id = freelist.nextUsed(from); ; id = freelist.nextUsed(id)) {
    const end = Math.min(vacate.from + span, source.view().meta.highWater);
    if (id >= end) break;
    if (id >= prefetchedTo) {
      prefetchedTo = Math.min(end, id + prefetchedPages);
      const ids = Array.from({ length: prefetchedTo - id }, (_, at) => id + at);
      if (work.prefetch?.({ ids, spanMax: 1 }) === true) yield;
      continue;
    }
    const nodePages = finder.addNodeAt(id);
    if (nodePages > 0) {
      vacate.from = Math.min(vacate.from, id);
      vacate.to = id + nodePages;
      pages += nodePages;
    }
    id += Math.max(1, nodePages);
    if (--work.left <= 0) yield;
  }
  return pages === 0 ? undefined : { touch: finder.touch.buckets, vacate, pages };
}

/**
 * A page that is not free may also be an outdated node, or the middle of a value that looks like a node.
 * It therefore counts as a node only if a search for its first key leads to it.
 */
class NodeFinder {
  readonly touch = new TouchList();
  readonly #source: Source;
  readonly #head: Page;
  /** The bucket of the last node comes first, because it most likely has the next node too. */
  readonly #buckets: string[];

  constructor(source: Source) {
    this.#source = source;
    this.#head = Page.ofLength(source.pager.pageBytes);
    this.#buckets = source.view().bucketNames();
  }

  /** Returns the number of pages of the node that begins at page `id`, or 0 if none does. */
  addNodeAt(id: number): number {
    const { pager } = this.#source;
    const head = this.#head;
    pager.readBytes(head.bytes, 0, pager.pageBytes, id * pager.pageBytes);
    // Every commit rewrites the root.
    if (id === this.#source.view().meta.root) return head.overflow + 1;
    const key = this.#firstKey(id);
    if (key === undefined) return 0;
    const at = this.#buckets.findIndex((name) => this.#leadsTo(name, key, id));
    if (at < 0) return 0;
    const bucket = this.#buckets[at]!;
    if (at > 0) this.#buckets.unshift(...this.#buckets.splice(at, 1));
    if (head.isLeaf) this.touch.moveLeaf(bucket, key);
    else this.touch.moveBranches(bucket, key);
    return head.overflow + 1;
  }

  #firstKey(id: number): Uint8Array | undefined {
    const { pager } = this.#source;
    const head = this.#head;
    const isNode = head.isLeaf || head.flags === pageFlag.branch;
    if (!isNode || head.storedId !== id || head.count === 0) return undefined;
    const start = head.isLeaf ? head.leafKeyStart(0) : head.branchKeyStart(0);
    const length = head.isLeaf ? head.leafKeyLength(0) : head.branchKeyLength(0);
    if (start < headerBytes || length === 0 || length > keyBytesMax) return undefined;
    if (start + length <= pager.pageBytes) return head.key(0);
    const key = Buffer.allocUnsafe(length);
    pager.readBytes(key, 0, length, id * pager.pageBytes + start);
    return key;
  }

  #leadsTo(name: string, key: Uint8Array, id: number): boolean {
    const bucket = this.#source.view().bucket(name)!;
    if (bucket.inline !== undefined) return false;
    for (const { ids } of pathTo(this.#source.pager, bucket.root, key)) {
      if (ids[0] === id) return true;
    }
    return false;
  }
}
