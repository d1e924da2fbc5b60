import { revisionKey } from "../../core/mvcc/index.ts";
import { CorruptFileError, type Database } from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";

interface Leaf {
  readonly id: number;
  /** With the neighbour that it may absorb. */
  readonly bytes: number;
}

/** Tells a compaction how much space its deletions need. */
export interface LeafSpace {
  /** The leaf that a commit rewrites to delete this record. Undefined if it cannot be found without waiting for the disk. */
  leafOf(main: number, sub: number): Leaf | undefined;
  /** The free space that leaves of this size can use. */
  freeBytesFor(leafBytes: number): number;
}

export const leafSpaceOf = (database: Database): LeafSpace => ({
  leafOf: (main, sub) => leafOfRecord(database, main, sub),
  freeBytesFor: (leafBytes) => database.freeBytesFor(leafBytes),
});

function leafOfRecord(database: Database, main: number, sub: number): Leaf | undefined {
  let leaf: Leaf | undefined;
  const find = (): void => {
    const bucket = database.view.bucket("key");
    leaf = bucket && database.view.leafSize(bucket, revisionKey(main, sub, false));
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
