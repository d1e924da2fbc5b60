import { assert } from "../../base/index.ts";
import type { Arena } from "./tree/arena.ts";
import { Operations } from "./tree/operations.ts";

/** A batch's changes to one top-level bucket. */
export interface BucketChanges {
  readonly name: string;
  /** The bucket is created if it is missing. */
  isCreated: boolean;
  operations: Operations;
}

/**
 * Changes that are committed atomically. Bucket names are latin1, one character per byte. A bucket
 * must exist or be created in the same batch. Writing to any other is a bug, detected at commit.
 */
export class Batch {
  readonly #buckets = new Map<string, BucketChanges>();
  #operationCount = 0;
  readonly #arenaOf: ((bucket: string) => Arena | undefined) | undefined;

  /** `arenaOf` may supply the memory for a bucket's keys and values. */
  constructor(arenaOf?: (bucket: string) => Arena | undefined) {
    this.#arenaOf = arenaOf;
  }

  /** Puts and deletes so far, repeated ones included. */
  get operationCount(): number {
    return this.#operationCount;
  }
  get isEmpty(): boolean {
    return this.#buckets.size === 0;
  }
  /** Bytes of keys and values it holds. */
  get bytes(): number {
    let bytes = 0;
    for (const { operations } of this.#buckets.values()) bytes += operations.bytes;
    return bytes;
  }

  createBucket(name: string): void {
    this.changesOf(name).isCreated = true;
    this.#operationCount++;
  }

  put(bucket: string, key: Uint8Array, value: Uint8Array): void {
    this.changesOf(bucket).operations.put(key, value);
    this.#operationCount++;
  }

  /** Puts bytes[start, end) as the value. */
  putSlice(bucket: string, key: Uint8Array, bytes: Uint8Array, start: number, end: number): void {
    this.changesOf(bucket).operations.putSlice(key, bytes, start, end);
    this.#operationCount++;
  }

  delete(bucket: string, key: Uint8Array): void {
    this.changesOf(bucket).operations.delete(key);
    this.#operationCount++;
  }

  /** Returns a bucket's changes, created on demand. Callers can reuse them for many writes. */
  changesOf(name: string): BucketChanges {
    let changes = this.#buckets.get(name);
    if (changes === undefined) {
      assert(name.length > 0, "a bucket has a name");
      const operations = new Operations(this.#arenaOf?.(name));
      changes = { name, isCreated: false, operations };
      this.#buckets.set(name, changes);
    }
    return changes;
  }

  /** The changes of one bucket, if there are any. */
  find(name: string): BucketChanges | undefined {
    return this.#buckets.get(name);
  }

  /** The changed buckets, in byte order of their names. */
  inOrder(): BucketChanges[] {
    return [...this.#buckets.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  }
}
