/** The revision of an empty store (storage/mvcc/kvstore.go). */
export const firstRevision = 1;
/** The compacted revision of a store that was never compacted. */
export const neverCompacted = -1;
