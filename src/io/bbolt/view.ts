import { assert, runToEnd } from "../../base/index.ts";
import { bucketElement, type Page } from "./format/page.ts";
import type { Bucket } from "./format/bucket.ts";
import type { Meta } from "./format/meta.ts";
import { FileImage, type SeenPages } from "./image.ts";
import type { PageRequest } from "./pages/page-loader.ts";
import type { Pager } from "./pages/pager.ts";
import { Cursor, leafFor, positionOf } from "./tree/cursor.ts";
import { bucketAt, walkTree } from "./tree/walk.ts";
import { type LeafSize, leafSize, pagesAhead, pagesOfKeys } from "./tree/scan-ahead.ts";

/**
 * Called with each element of a bucket that is not itself a bucket, in key order; the value follows
 * the key. The memory is borrowed during the call. Returning false ends the scan.
 */
export type ElementVisitor = (
  bytes: Buffer,
  keyStart: number,
  valueStart: number,
  valueEnd: number,
) => boolean | void;

/**
 * The database as one meta page describes it. The view is valid until its pages are overwritten.
 */
export class DatabaseView {
  readonly meta: Meta;
  readonly #pager: Pager;
  readonly #root: Bucket;
  readonly #buckets = new Map<string, Bucket | undefined>();

  constructor(pager: Pager, meta: Meta) {
    this.#pager = pager;
    this.meta = meta;
    this.#root = { root: meta.root, sequence: meta.sequence, inline: undefined };
  }

  /** A bucket of the root by its name, or undefined. Throws CorruptFileError, as all reads do. */
  bucket(name: string): Bucket | undefined {
    if (this.#buckets.has(name)) return this.#buckets.get(name);
    const found = this.bucketIn(this.#root, name);
    this.#buckets.set(name, found);
    return found;
  }

  /** A bucket inside a bucket. */
  bucketIn(parent: Bucket, name: string): Bucket | undefined {
    const key = Buffer.from(name, "latin1");
    const leaf = leafFor(this.#pager, parent, key);
    const at = positionOf(leaf, key);
    if (at < 0 || leaf.leafFlags(at) !== bucketElement) return undefined;
    return bucketAt(this.#pager, leaf, at);
  }

  /** Names of the buckets of the root, in byte order. */
  bucketNames(): string[] {
    const names: string[] = [];
    const cursor = new Cursor(this.#pager, this.#root);
    for (let more = cursor.first(); more; more = cursor.next()) {
      if (cursor.isBucket) names.push(cursor.key.toString("latin1"));
    }
    return names;
  }

  cursor(bucket: Bucket): Cursor {
    return new Cursor(this.#pager, bucket);
  }

  /** The value of a key, borrowed until the next read; undefined when there is none. */
  get(bucket: Bucket, key: Uint8Array): Buffer | undefined {
    const leaf = leafFor(this.#pager, bucket, key);
    const at = positionOf(leaf, key);
    return at < 0 || leaf.leafFlags(at) === bucketElement ? undefined : leaf.value(at);
  }

  /** Visits all elements with read-ahead, bypassing the cache. */
  scan(bucket: Bucket, visit: ElementVisitor): void {
    const onPage = (page: Page): boolean => !page.isLeaf || visitLeaf(page, visit);
    if (bucket.inline !== undefined) return void onPage(bucket.inline);
    const options = { pagesMax: this.meta.highWater };
    runToEnd(walkTree(this.#pager, bucket.root, options, { left: Infinity }, onPage));
  }

  /** See `leafSize`. */
  leafSize(bucket: Bucket, key: Uint8Array): LeafSize {
    return leafSize(this.#pager, bucket, key);
  }

  /** See `pagesAhead`. The view must stay valid until it returns. */
  pagesAhead(bucket: Bucket, from: Uint8Array): Generator<PageRequest, Uint8Array | undefined> {
    return pagesAhead(this.#pager, bucket, from);
  }

  /** See `pagesOfKeys`. The view must stay valid until it returns. */
  pagesOfKeys(
    bucket: Bucket,
    keys: readonly Uint8Array[],
    pagesMax: number,
  ): Generator<PageRequest, void> {
    return pagesOfKeys(this.#pager, bucket, keys, pagesMax);
  }
}

function visitLeaf(page: Page, visit: ElementVisitor): boolean {
  const { bytes, count } = page;
  for (let at = 0; at < count; at++) {
    if (page.leafFlags(at) === bucketElement) continue;
    const keyStart = page.leafKeyStart(at);
    const valueStart = keyStart + page.leafKeyLength(at);
    if (visit(bytes, keyStart, valueStart, valueStart + page.leafValueLength(at)) === false) {
      return false;
    }
  }
  return true;
}

/**
 * A view that later commits do not change, because its pages are not reused until it is closed. A
 * long-lived one therefore makes the file grow.
 */
export class ReadTransaction extends DatabaseView {
  readonly #pager: Pager;
  readonly #seen: SeenPages;
  readonly #end: () => void;
  #isOpen = true;

  constructor(pager: Pager, meta: Meta, seen: SeenPages, end: () => void) {
    super(pager, meta);
    this.#pager = pager;
    this.#seen = seen;
    this.#end = end;
  }

  /** A consistent copy of the file, to be read while this is open. */
  image(): FileImage {
    assert(this.#isOpen, "an image is read from an open transaction");
    return new FileImage(this.#pager, this.meta, this.#seen, () => this.close());
  }

  /** Closing twice is harmless. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#end();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
