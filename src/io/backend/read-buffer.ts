import { assert } from "../../base/index.ts";
import {
  type Batch,
  type Bucket,
  type Cursor,
  compareKeyAt,
  deleted,
  type Operations,
  type Page,
  type DatabaseView,
} from "../bbolt/index.ts";

/**
 * The layers that a read sees, newest first: the open batch, the batch being committed and the
 * committed state. A write is thus visible at once. etcd's txReadBuffer has only the first and the
 * last.
 */
export interface ReadBuffer {
  active: Batch;
  committing: Batch | undefined;
  view: DatabaseView;
  /** Changes whenever a layer is replaced, which invalidates cursor positions. */
  epoch: number;
}

const noLayer = -1;
const treeLayer = 2;

/** Iterates over one bucket in key order, merging all layers. */
export class BufferCursor {
  readonly #buffer: ReadBuffer;
  readonly #bucket: string;
  #epoch = noLayer;
  #newer: Operations | undefined;
  #older: Operations | undefined;
  #tree: Cursor | undefined;
  #newerAt = 0;
  #olderAt = 0;
  #hasTreeElement = false;
  /** Where the current element is: 0 the active batch, 1 the one in commit, 2 the tree. */
  #layer = noLayer;

  /** The current element's key, followed by its value. The memory may belong to the page cache. */
  bytes: Buffer = Buffer.alloc(0);
  keyStart = 0;
  valueStart = 0;
  valueEnd = 0;
  /** Whether a later read may overwrite the element's memory. */
  isShared = false;

  constructor(buffer: ReadBuffer, bucket: string) {
    this.#buffer = buffer;
    this.#bucket = bucket;
  }

  /** Whether the layers are unchanged since the cursor was positioned. */
  get isCurrent(): boolean {
    return this.#epoch === this.#buffer.epoch;
  }

  /** Goes to the first element whose key is not below `key`; false when there is none. */
  seek(key: Uint8Array): boolean {
    if (!this.isCurrent) this.#refresh();
    // The batch may have received its first operations for this bucket since the last seek.
    this.#newer ??= this.#buffer.active.find(this.#bucket)?.operations;
    this.#newerAt = this.#newer?.lowerBound(key) ?? 0;
    this.#olderAt = this.#older?.lowerBound(key) ?? 0;
    this.#hasTreeElement = this.#tree !== undefined && this.#tree.seek(key);
    return this.#settle();
  }

  next(): boolean {
    assert(this.#layer !== noLayer && this.isCurrent, "the cursor stands on an element");
    this.#pass(this.#layer);
    return this.#settle();
  }

  /** The current leaf; undefined if the current element is in a batch. */
  get leaf(): Page | undefined {
    return this.#layer === treeLayer ? this.#tree!.leaf : undefined;
  }
  get position(): number {
    return this.#tree!.position;
  }

  /**
   * How many elements, starting with the current one, can be read straight from the leaf. That is
   * all the remaining ones, or just 1 if a batch may have a key among them.
   */
  get countInLeaf(): number {
    const { leaf } = this;
    if (leaf === undefined) return 1;
    const last = leaf.count - 1;
    const isAlone =
      !comesBefore(this.#newer, this.#newerAt, leaf, last) &&
      !comesBefore(this.#older, this.#olderAt, leaf, last);
    return isAlone ? last + 1 - this.position : 1;
  }

  /** Skips elements of the same leaf: fewer than `countInLeaf`. */
  skip(count: number): void {
    this.#tree!.skip(count);
    this.#moveToTree();
  }

  #refresh(): void {
    const { active, committing, epoch, view } = this.#buffer;
    this.#epoch = epoch;
    this.#newer = active.find(this.#bucket)?.operations;
    this.#older = committing?.find(this.#bucket)?.operations;
    const bucket: Bucket | undefined = view.bucket(this.#bucket);
    this.#tree = bucket === undefined ? undefined : view.cursor(bucket);
  }

  #pass(layer: number): void {
    if (layer === 0) this.#newerAt++;
    else if (layer === 1) this.#olderAt++;
    else this.#hasTreeElement = this.#tree!.next();
  }

  /** Moves to the lowest key that is not deleted. For equal keys, the newest layer wins. */
  #settle(): boolean {
    for (;;) {
      const newer = this.#newer;
      const older = this.#older;
      const hasNewer = newer !== undefined && this.#newerAt < newer.count;
      const hasOlder = older !== undefined && this.#olderAt < older.count;
      if (!hasNewer && !hasOlder) return this.#moveToTree();
      const layer = this.#leastLayer(hasNewer ? newer : undefined, hasOlder ? older : undefined);
      if (layer === treeLayer) return this.#moveToTree();
      const operations = layer === 0 ? newer! : older!;
      const at = layer === 0 ? this.#newerAt : this.#olderAt;
      if (operations.valueLength(at) !== deleted)
        return this.#moveToOperation(operations, at, layer);
      this.#pass(layer);
    }
  }

  /** Picks the layer with the lowest key, and skips that key in older layers. */
  #leastLayer(newer: Operations | undefined, older: Operations | undefined): number {
    let layer = treeLayer;
    let key: Buffer | undefined;
    if (older !== undefined) {
      key = older.key(this.#olderAt);
      layer = this.#hidesTree(key) ? 1 : treeLayer;
    }
    if (newer === undefined) return layer;
    const newerKey = newer.key(this.#newerAt);
    if (layer === 1) {
      const order = newerKey.compare(key!);
      if (order > 0) return 1;
      if (order === 0) {
        this.#olderAt++;
        return 0;
      }
    }
    return this.#hidesTree(newerKey) ? 0 : treeLayer;
  }

  /** Whether `key` comes before the tree's element; an equal one in the tree is skipped. */
  #hidesTree(key: Buffer): boolean {
    if (!this.#hasTreeElement) return true;
    const { leaf, position } = this.#tree!;
    const start = leaf.leafKeyStart(position);
    const order = compareKeyAt(leaf.bytes, start, leaf.leafKeyLength(position), key);
    if (order === 0) this.#hasTreeElement = this.#tree!.next();
    return order >= 0;
  }

  #moveToOperation(operations: Operations, at: number, layer: number): boolean {
    this.#layer = layer;
    this.bytes = operations.chunk(at);
    this.keyStart = operations.keyStart(at);
    this.valueStart = this.keyStart + operations.keyLength(at);
    this.valueEnd = this.valueStart + operations.valueLength(at);
    this.isShared = false;
    return true;
  }

  #moveToTree(): boolean {
    if (!this.#hasTreeElement) {
      this.#layer = noLayer;
      return false;
    }
    this.#layer = treeLayer;
    const { leaf, position } = this.#tree!;
    this.bytes = leaf.bytes;
    this.keyStart = leaf.leafKeyStart(position);
    this.valueStart = this.keyStart + leaf.leafKeyLength(position);
    this.valueEnd = this.valueStart + leaf.leafValueLength(position);
    this.isShared = leaf.isShared;
    return true;
  }
}

/** Whether operations from `at` on begin at or before element `last` of the leaf. */
function comesBefore(
  operations: Operations | undefined,
  at: number,
  leaf: Page,
  last: number,
): boolean {
  if (operations === undefined || at >= operations.count) return false;
  const start = leaf.leafKeyStart(last);
  return compareKeyAt(leaf.bytes, start, leaf.leafKeyLength(last), operations.key(at)) >= 0;
}

/** The newest value of a key: from the open batch, the running commit or the file. */
export function valueOf(
  buffer: ReadBuffer,
  bucket: string,
  key: Uint8Array,
): Uint8Array | undefined {
  const { active, committing, view } = buffer;
  for (const batch of [active, committing]) {
    const operations = batch?.find(bucket)?.operations;
    const at = operations?.find(key) ?? -1;
    if (operations === undefined || at < 0) continue;
    return operations.valueLength(at) === deleted ? undefined : operations.value(at);
  }
  const found = view.bucket(bucket);
  return found === undefined ? undefined : view.get(found, key);
}

/** Visits the elements from `from` up to `to`, until `visit` returns false. */
export function visitRange(
  cursor: BufferCursor,
  from: Uint8Array,
  to: Uint8Array | undefined,
  visit: (key: Uint8Array, value: Uint8Array) => boolean,
): void {
  for (let more = cursor.seek(from); more; more = cursor.next()) {
    // Copy a cached page's element, because the visitor may read other pages.
    const { bytes, keyStart, valueStart, valueEnd, isShared } = cursor;
    const element = bytes.subarray(keyStart, valueEnd);
    const own = isShared ? Buffer.from(element) : element;
    const key = own.subarray(0, valueStart - keyStart);
    if (to !== undefined && Buffer.compare(key, to) >= 0) return;
    if (!visit(key, own.subarray(valueStart - keyStart))) return;
  }
}
