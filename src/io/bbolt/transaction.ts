import { assert } from "../../base/index.ts";
import { Batch } from "./batch.ts";
import type { CommitOptions } from "./commit.ts";
import type { Meta } from "./format/meta.ts";
import { FileImage, type SeenPages } from "./image.ts";
import type { Pager } from "./pages/pager.ts";
import { deleted } from "./tree/operations.ts";
import { View } from "./view.ts";

/** What a write transaction needs of its database. */
interface Committer {
  readonly view: View;
  commitNow(batch: Batch, options?: CommitOptions): void;
}

/**
 * A view that later commits do not change: the pages it can see are not written over until it is
 * closed. Long-lived ones make the file grow.
 */
export class ReadTransaction extends View {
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
    return new FileImage(this.#pager, this.meta, this.#seen);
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

/** A synchronous write transaction for tools. It reads its own writes. */
export class WriteTransaction {
  readonly #database: Committer;
  readonly #batch = new Batch();

  constructor(database: Committer) {
    this.#database = database;
  }

  createBucket(name: string): void {
    this.#batch.createBucket(name);
  }
  deleteBucket(name: string): void {
    this.#batch.deleteBucket(name);
  }
  put(bucket: string, key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(bucket, key, value);
  }
  delete(bucket: string, key: Uint8Array): void {
    this.#batch.delete(bucket, key);
  }

  /** The value as this transaction sees it, borrowed. */
  get(bucketName: string, key: Uint8Array): Buffer | undefined {
    const changes = this.#batch.find(bucketName);
    const at = changes?.operations.find(key) ?? -1;
    if (changes !== undefined && at >= 0) {
      const isDeleted = changes.operations.valueLength(at) === deleted;
      return isDeleted ? undefined : changes.operations.value(at);
    }
    if (changes?.isDropped === true) return undefined;
    const { view } = this.#database;
    const bucket = view.bucket(bucketName);
    return bucket === undefined ? undefined : view.get(bucket, key);
  }

  /** Commits durably before returning. Throws DiskError. If a sync failed, the outcome is unknown. */
  commit(options: CommitOptions = {}): void {
    this.#database.commitNow(this.#batch, options);
  }
}
