// The size of the database as etcd's log lines give it.
import { formatDuration, humanSize } from "../../base/index.ts";
import type { LogFields } from "../host/index.ts";

export interface DatabaseSize {
  readonly path?: string | undefined;
  sizeBytes(): number;
  inUseBytes(): number;
}

/** Log fields for a defragmentation that begins (backend.go defrag). */
export const defragmentingFields = (database: DatabaseSize): LogFields => ({
  path: database.path ?? "",
  ...sizeFields(database),
});

export function sizeFields(database: DatabaseSize): LogFields {
  const size = database.sizeBytes();
  const inUse = database.inUseBytes();
  return {
    "current-db-size-bytes": size,
    "current-db-size": humanSize(size),
    "current-db-size-in-use-bytes": inUse,
    "current-db-size-in-use": humanSize(inUse),
  };
}

/** Log fields for a defragmentation that ends now (backend.go defrag). */
export function defragmentedFields(
  database: DatabaseSize,
  before: { readonly size: number; readonly inUse: number },
  tookMs: number,
): LogFields {
  const size = database.sizeBytes();
  const inUse = database.inUseBytes();
  return {
    path: database.path ?? "",
    "current-db-size-bytes-diff": size - before.size,
    "current-db-size-bytes": size,
    "current-db-size": humanSize(size),
    "current-db-size-in-use-bytes-diff": inUse - before.inUse,
    "current-db-size-in-use-bytes": inUse,
    "current-db-size-in-use": humanSize(inUse),
    took: formatDuration(tookMs),
  };
}

/**
 * Page fill factors. Revisions only ascend and their records never grow, so pages of `key` can be
 * filled completely. etcd fills them to 90% (backend/batch_tx.go, `UnsafeSeqPut`).
 */
export const fillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.5);

/** Defragmentation packs the pages of all buckets tightly (backend.go, `defragdb`). */
export const packedFillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.9);
