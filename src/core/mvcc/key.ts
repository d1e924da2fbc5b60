// Keys in memory are bytes, never text (docs/adr/0004-bytes-and-keys.md).
import { emptyBytes, isOpenEnd } from "../../base/index.ts";

/** Where a range of keys ends: see `rangeEndOf`. */
export type RangeEnd = Uint8Array | "single" | undefined;

/**
 * Decodes a request's range end. "single" means just the key itself. Undefined means that there is
 * no upper bound, which a request encodes as one zero byte (etcdserver/txn/delete.go mkGteRange).
 */
export function rangeEndOf(bytes: Uint8Array): RangeEnd {
  if (bytes.length === 0) return "single";
  return isOpenEnd(bytes) ? undefined : bytes;
}

/** The least key: below every key a client can write. */
export const leastKey: Uint8Array = emptyBytes;

/** The revision of an empty store (storage/mvcc/kvstore.go). */
export const firstRevision = 1;
/** The compacted revision of a store that was never compacted. */
export const neverCompacted = -1;

/** A point in history, which may lie within a transaction. */
export interface Moment {
  /** The main revision. */
  readonly at: number;
  /** If set, only the changes of that revision with a lower sub revision have happened. */
  readonly subEnd?: number | undefined;
}
