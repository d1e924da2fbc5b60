// Plans the first phase of defragmentation (io/backend/defrag.ts): which sparse leaves to pack
// together, and which single pages to move away from the end of the file. It examines neighbouring
// leaves in groups, called windows.
import { ownBytes } from "../../../base/index.ts";
import { isLone } from "../format/lone.ts";
import { headerBytes, type Page } from "../format/page.ts";
import type { Pager } from "../pages/pager.ts";
import type { DatabaseView } from "../view.ts";
import type { Operations } from "./operations.ts";
import { bestPacking } from "./packing.ts";
import { TouchList } from "./touch.ts";
import { walkTree } from "./walk.ts";
import type { Work } from "./work.ts";

/**
 * Neighbouring leaves are packed together until their elements fill this many pages. The last page of
 * such a window may stay almost empty, which wastes less than 1 %.
 */
const windowPagesMax = 128;
const windowLeavesMax = 2048;
/** A window is rewritten when that saves more than this share of its pages. */
const savedShareMin = 0.02;

/** A place in the walk over all buckets. */
export interface MovePosition {
  readonly bucket: string;
  /** The first key not yet looked at. */
  readonly key: Uint8Array;
}

export interface MoveOptions {
  /**
   * Single pages at or above this ID are moved. Leaves with overflow are not, because they might
   * not fit into any gap.
   */
  readonly cutoff: number;
  /** Where to resume. Default: the beginning. */
  readonly from: MovePosition | undefined;
  /** Approximate limits on the pages to move and to read. */
  readonly movedPagesMax: number;
  readonly readPagesMax: number;
}

export interface MovePlan {
  /** Keys, by bucket, whose leaves must be rewritten: for a commit's `touch`. */
  readonly touch: Map<string, Operations>;
  /** Where the next plan resumes; undefined at the end. */
  readonly next: MovePosition | undefined;
}

interface Leaf {
  readonly key: Uint8Array;
  readonly count: number;
  /** Whether it is a single page at or above the cutoff. */
  readonly isHigh: boolean;
}

/** Plans a bounded number of moves. The view must stay valid until it returns. */
export function* planMoves(
  pager: Pager,
  view: DatabaseView,
  options: MoveOptions,
  work: Work,
): Generator<void, MovePlan> {
  const planner = new MovePlanner(pager.pageBytes, options);
  const { from } = options;
  for (const name of view.bucketNames()) {
    if (from !== undefined && name < from.bucket) continue;
    const bucket = view.bucket(name)!;
    if (bucket.inline !== undefined) continue;
    const key = from !== undefined && name === from.bucket ? from.key : undefined;
    planner.enter(name);
    const walk = { from: key, pagesMax: view.meta.highWater };
    yield* walkTree(pager, bucket.root, walk, work, (page) => planner.visit(page));
    planner.leave();
    if (planner.next !== undefined) break;
  }
  return planner.plan;
}

class MovePlanner {
  readonly #pageBytes: number;
  readonly #options: MoveOptions;
  readonly #touch = new TouchList();
  #bucket = "";
  #window: Leaf[] = [];
  #windowPages = 0;
  /** The sizes of the window's elements, and their sum. */
  #sizes: number[] = [];
  #windowBytes = 0;
  #moved = 0;
  #looked = 0;
  next: MovePosition | undefined;

  constructor(pageBytes: number, options: MoveOptions) {
    this.#pageBytes = pageBytes;
    this.#options = options;
  }

  get plan(): MovePlan {
    return { touch: this.#touch.buckets, next: this.next };
  }

  enter(bucket: string): void {
    this.#bucket = bucket;
  }

  leave(): void {
    this.#closeWindow();
  }

  /** Returns false when enough was planned. */
  visit(page: Page): boolean {
    const { cutoff, movedPagesMax, readPagesMax } = this.#options;
    if (page.count === 0) return true;
    const isHigh = page.id >= cutoff && page.overflow === 0;
    if (!page.isLeaf) {
      // Stored files may have branches with one child, which bbolt cannot rebalance.
      if (isHigh || page.count === 1) this.#touch.moveBranches(this.#bucket, page.key(0));
      return true;
    }
    const isFull = this.#windowBytes >= windowPagesMax * this.#pageBytes;
    if (isFull || this.#window.length === windowLeavesMax || isLone(page)) this.#closeWindow();
    const isEnough = this.#moved >= movedPagesMax || this.#looked >= readPagesMax;
    if (isEnough && this.#window.length === 0) {
      this.next = { bucket: this.#bucket, key: ownBytes(page.key(0)) };
      return false;
    }
    this.#looked += page.overflow + 1;
    if (isLone(page)) return true;
    this.#windowPages += page.overflow + 1;
    this.#window.push({ key: ownBytes(page.key(0)), count: page.count, isHigh });
    for (let at = 0; at < page.count; at++) {
      const size = headerBytes + page.leafKeyLength(at) + page.leafValueLength(at);
      this.#sizes.push(size);
      this.#windowBytes += size;
    }
    return true;
  }

  #closeWindow(): void {
    const { pages, ends } = bestPacking(this.#sizes, this.#pageBytes);
    if (pages < this.#windowPages * (1 - savedShareMin)) this.#packWindow([0, ...ends]);
    else this.#moveHighLeaves();
    this.#window = [];
    this.#windowPages = 0;
    this.#sizes = [];
    this.#windowBytes = 0;
  }

  /** `bounds` are the positions among the window's elements at which new leaves begin or end. */
  #packWindow(bounds: readonly number[]): void {
    let first = 0;
    let next = 0;
    for (const { key, count } of this.#window) {
      const cuts: number[] = [];
      while (next < bounds.length && bounds[next]! <= first + count) {
        cuts.push(bounds[next++]! - first);
      }
      this.#touch.cutLeaf(this.#bucket, key, cuts);
      first += count;
    }
    this.#moved += this.#windowPages;
  }

  #moveHighLeaves(): void {
    for (const { key, isHigh } of this.#window) {
      if (!isHigh) continue;
      this.#touch.moveLeaf(this.#bucket, key);
      this.#moved++;
    }
  }
}
