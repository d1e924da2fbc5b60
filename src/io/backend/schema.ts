/**
 * Page fill factors. Revisions only ascend and their records never grow, so pages of `key` can be
 * filled completely. etcd fills them to 90% (backend/batch_tx.go, `UnsafeSeqPut`).
 */
export const fillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.5);

/** Defragmentation packs the pages of all buckets tightly (backend.go, `defragdb`). */
export const packedFillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.9);
