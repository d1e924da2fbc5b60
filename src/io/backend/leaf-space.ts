import { ownBytes } from "../../base/index.ts";
import { revisionKeyLength, writeRevisionKey } from "../../core/mvcc/index.ts";
import {
  compareKeyAt,
  CorruptFileError,
  type Database,
  type DatabaseView,
  type LeafSize,
} from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";

/** Tells a compaction how much space its deletions need. */
export interface LeafSpace {
  /** The leaf that a commit rewrites to delete this record. Undefined if it cannot be found without waiting for the disk. */
  leafOf(main: number, sub: number): LeafSize | undefined;
  /** The free space that leaves of this size can use. */
  freeBytesFor(leafBytes: number): number;
}

/** A compaction deletes in key order, so most records lie in the leaf that was found last. */
export function leafSpaceOf(database: Database): LeafSpace {
  const key = new Uint8Array(revisionKeyLength);
  let last: { view: DatabaseView; from: Uint8Array; leaf: LeafSize } | undefined;
  const isInLastLeaf = (): boolean => {
    if (last?.view !== database.view) return false;
    const { from, leaf } = last;
    if (compareKeyAt(from, 0, from.length, key) > 0) return false;
    return leaf.end === undefined || compareKeyAt(leaf.end, 0, leaf.end.length, key) > 0;
  };
  return {
    leafOf(main, sub) {
      writeRevisionKey(main, sub, false, key, 0);
      if (isInLastLeaf()) return last!.leaf;
      const leaf = findLeaf(database, key);
      last = leaf && { view: database.view, from: ownBytes(key), leaf };
      return leaf;
    },
    freeBytesFor: (leafBytes) => database.freeBytesFor(leafBytes),
  };
}

function findLeaf(database: Database, key: Uint8Array): LeafSize | undefined {
  let leaf: LeafSize | undefined;
  const find = (): void => {
    const bucket = database.view.bucket("key");
    leaf = bucket && database.view.leafSize(bucket, key);
  };
  try {
    if (database.prefetches) database.withoutWaiting(find);
    else find();
  } catch (error) {
    // The commit reads the same page, and reports the error.
    if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
  }
  return leaf;
}
