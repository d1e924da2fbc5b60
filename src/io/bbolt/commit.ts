import { assert, runToEnd } from "../../base/index.ts";
import type { Batch, BucketChanges } from "./batch.ts";
import { type Bucket, encodeBucketHeader } from "./format/bucket.ts";
import {
  encodeAuthorsStamp,
  encodeMeta,
  encodeStamp,
  type Meta,
  noFreelist,
} from "./format/meta.ts";
import { bucketElement, headerBytes, Page, pageFlag } from "./format/page.ts";
import type { Freelist, PageRange } from "./pages/freelist.ts";
import type { PageSums } from "./pages/page-sums.ts";
import type { Pager } from "./pages/pager.ts";
import { Operations } from "./tree/operations.ts";
import { type NewRoot, TreeUpdate } from "./tree/tree.ts";
import type { DatabaseView } from "./view.ts";
import type { Prefetch, Work } from "./tree/work.ts";

/**
 * The stage of the running commit. `broken` means that a sync or the meta page failed. The disk's
 * content is then unknown, and the file must be checked and reopened.
 */
export type CommitStage =
  | "idle"
  | "listing free pages"
  | "building"
  | "syncing pages"
  | "syncing meta"
  | "truncating"
  | "broken";

export type Committed = (error: Error | undefined) => void;

export interface CommitOptions {
  /** The page fill factor for a bucket. The default is 0.5, as in bbolt. */
  readonly fillOf?: ((bucket: string) => number) | undefined;
  /** Keys, by bucket, whose leaves must be moved although they have not changed (tree/touch.ts). */
  readonly touch?: ReadonlyMap<string, Operations> | undefined;
  /** No free page in this range is allocated. */
  readonly vacate?: PageRange | undefined;
  /** Allocates the lowest free pages, and lets the high-water mark fall when the pages below it are free. */
  readonly mayShrink?: boolean | undefined;
  /**
   * The checksum of the key index's checkpoint file. It is stored in the meta page, which shows at
   * the next start that the file belongs to this database.
   */
  readonly checkpointSum?: number | undefined;
  /** See `encodeAuthorsStamp`. */
  readonly authorsStamp?: Uint8Array | undefined;
}

/** What a commit needs to know of the database. */
export interface CommitBase {
  readonly pager: Pager;
  readonly freelist: Freelist;
  /** The last committed state. */
  readonly view: DatabaseView;
  /** Transaction ids that readers hold. */
  readonly readers: readonly number[];
  readonly sums: PageSums | undefined;
  /** The pages that the last committed state uses, if that is known. */
  readonly usedPages: number | undefined;
}

/**
 * Commits one transaction by copy-on-write. Changed nodes are built in steps and written to free
 * pages, never over pages in use. The caller syncs them, and then writes and syncs the meta page,
 * which switches to the new tree. Until then the file keeps its old state, so an error during
 * building is harmless. After a failed sync, the disk's content is unknown.
 */
export class Commit {
  /** The number of pages allocated minus the number freed. */
  addedPages = 0;
  readonly #base: CommitBase;
  readonly #batch: Batch;
  readonly #options: CommitOptions;
  readonly #work: Work = { left: 0 };
  readonly #steps: Generator<void, void>;
  readonly #txid: number;
  #update: TreeUpdate | undefined;
  #highWater: number;
  #trimmedTo: number;
  #root: number;
  #hasBegun = false;

  constructor(base: CommitBase, batch: Batch, options: CommitOptions) {
    this.#base = base;
    this.#batch = batch;
    this.#options = options;
    const { meta } = base.view;
    this.#txid = meta.txid + 1;
    this.#highWater = meta.highWater;
    this.#trimmedTo = meta.highWater;
    this.#root = meta.root;
    this.#steps = this.#build();
  }

  /** The state this commit makes. Final once `build` has returned true. */
  get meta(): Meta {
    const { pageBytes, sequence } = this.#base.view.meta;
    return {
      pageBytes,
      root: this.#root,
      sequence,
      freelist: noFreelist,
      highWater: this.#highWater,
      txid: this.#txid,
    };
  }

  /** Builds and writes pages, about `pages` of them; true when all are written. Throws DiskError. */
  build(pages: number, prefetch?: Prefetch): boolean {
    this.#work.left = pages;
    this.#work.prefetch = prefetch;
    return this.#steps.next().done === true;
  }

  buildAll(): void {
    this.#work.left = Number.POSITIVE_INFINITY;
    runToEnd(this.#steps);
  }

  /** Writes page checksums to the sidecar file. `PageSums.sync` makes them durable. */
  appendSums(): void {
    this.#base.sums?.append(this.#txid);
  }

  writeMeta(): void {
    const { pager, sums, usedPages } = this.#base;
    const page = Buffer.allocUnsafe(pager.pageBytes);
    encodeMeta(page, this.meta);
    if (sums !== undefined) encodeStamp(page, "sums", this.#txid, sums.chain);
    if (sums !== undefined && usedPages !== undefined) {
      encodeStamp(page, "usedPages", this.#txid, usedPages + this.addedPages);
    }
    const { checkpointSum, authorsStamp } = this.#options;
    if (checkpointSum !== undefined) encodeStamp(page, "checkpoint", this.#txid, checkpointSum);
    if (authorsStamp !== undefined) encodeAuthorsStamp(page, this.#txid, authorsStamp);
    pager.file.write(page, (this.#txid % 2) * pager.pageBytes);
  }

  /** Rolls back the in-memory state. The pages already written become free again. */
  abandon(): void {
    this.#update?.abandon();
    this.#steps.return();
    const { freelist, pager, view } = this.#base;
    pager.writer.discard();
    if (!this.#hasBegun) return;
    freelist.rollBack(this.#txid);
    if (this.#trimmedTo < view.meta.highWater) {
      freelist.addFree(this.#trimmedTo, view.meta.highWater - this.#trimmedTo);
    }
  }

  *#build(): Generator<void, void> {
    const { freelist, pager, readers, view } = this.#base;
    const { touch, vacate, mayShrink } = this.#options;
    freelist.begin(readers);
    this.#hasBegun = true;
    if (mayShrink === true) {
      this.#highWater = freelist.trimBelow(this.#highWater, 4);
      this.#trimmedTo = this.#highWater;
    }
    if (touch !== undefined || mayShrink === true) freelist.preferLowest(vacate);
    if (view.meta.freelist !== noFreelist) this.#free(pager.rawPage(view.meta.freelist));
    const roots = new Operations();
    for (const changes of this.#changes()) yield* this.#rewriteBucket(changes, roots);
    yield* this.#rewriteRoot(roots);
    pager.writer.flush();
  }

  /** The buckets of the batch, and those whose pages are to move. */
  #changes(): BucketChanges[] {
    const changes = this.#batch.inOrder();
    for (const name of this.#options.touch?.keys() ?? []) {
      if (this.#batch.find(name) !== undefined) continue;
      changes.push({ name, isCreated: false, operations: new Operations() });
    }
    return changes;
  }

  *#rewriteBucket(changes: BucketChanges, roots: Operations): Generator<void, void> {
    const { name, operations } = changes;
    const bucket = this.#base.view.bucket(name);
    const key = Buffer.from(name, "latin1");
    if (bucket === undefined && !changes.isCreated) {
      assert(operations.count === 0, `bucket ${name} exists before it is written to`);
      return;
    }
    const touch = this.#options.touch?.get(name);
    if (bucket !== undefined && operations.count === 0 && touch === undefined) return;
    const fill = this.#options.fillOf?.(name) ?? 0.5;
    const options = { fill, mayBeInline: true, flags: 0 };
    const root = yield* this.#rewrite(bucket ?? emptyBucket(), { operations, touch }, options);
    roots.put(key, bucketValue(root, bucket?.sequence ?? 0));
  }

  *#rewriteRoot(roots: Operations): Generator<void, void> {
    const options = { fill: 0.5, mayBeInline: false, flags: bucketElement };
    const bucket = { root: this.#root, sequence: 0, inline: undefined };
    const root = yield* this.#rewrite(bucket, { operations: roots }, options);
    assert("page" in root, "the root bucket has a page of its own");
    this.#root = root.page;
  }

  *#rewrite(
    bucket: Bucket,
    changes: { readonly operations: Operations; readonly touch?: Operations | undefined },
    options: { readonly fill: number; readonly mayBeInline: boolean; readonly flags: number },
  ): Generator<void, NewRoot> {
    const source = {
      allocate: (pages: number): number => this.#allocate(pages),
      free: (page: Page): void => this.#free(page),
    };
    this.#update = new TreeUpdate(this.#base.pager, source, changes, options, this.#work);
    const root = yield* this.#update.rewrite(bucket);
    this.#update = undefined;
    return root;
  }

  #free(page: Page): void {
    this.addedPages -= page.overflow + 1;
    this.#base.freelist.free(page.id, page.overflow + 1, this.#txid);
  }

  #allocate(pages: number): number {
    this.addedPages += pages;
    const { freelist, pager } = this.#base;
    const found = freelist.allocate(pages, this.#txid);
    if (found >= 0) return found;
    const id = this.#highWater;
    this.#highWater += pages;
    freelist.noteAllocated(id, pages, this.#txid);
    pager.grow(this.#highWater);
    return id;
  }
}

/** A new bucket is an empty inline leaf. */
function emptyBucket(): Bucket {
  const inline = Page.ofLength(headerBytes);
  inline.id = 0;
  inline.writeHeader(0, pageFlag.leaf, 0, 0);
  return { root: 0, sequence: 0, inline };
}

/** Encodes a bucket as a value of the root tree. */
function bucketValue(root: NewRoot, sequence: number): Buffer {
  const inline = "inline" in root ? root.inline : undefined;
  const value = Buffer.alloc(headerBytes + (inline?.length ?? 0));
  encodeBucketHeader(value, 0, { root: "page" in root ? root.page : 0, sequence });
  if (inline !== undefined) inline.copy(value, headerBytes);
  return value;
}
