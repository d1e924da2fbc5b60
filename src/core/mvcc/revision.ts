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
