// Formats the size of the database for etcd's log lines.
import { formatDuration, humanSize } from "../../base/index.ts";
import type { Clock, Log, LogFields } from "../host/index.ts";

export interface DatabaseSize {
  readonly path?: string | undefined;
  sizeBytes(): number;
  inUseBytes(): number;
}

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

/** Logs the start of a defragmentation. The returned function logs its end, and any shortfall. */
export function logDefragmenting(
  database: DatabaseSize,
  log: Log,
  clock: Pick<Clock, "nowMs">,
): (shortfall?: string) => void {
  const { path = "" } = database;
  const before = { size: database.sizeBytes(), inUse: database.inUseBytes(), ms: clock.nowMs() };
  log.info("defragmenting", { path, ...sizeFields(database) });
  return (shortfall) => {
    if (shortfall !== undefined) {
      log.warn("defragmentation could not free all unused space; run it again later", {
        reason: shortfall,
      });
    }
    const size = database.sizeBytes();
    const inUse = database.inUseBytes();
    log.info("finished defragmenting directory", {
      path,
      "current-db-size-bytes-diff": size - before.size,
      "current-db-size-bytes": size,
      "current-db-size": humanSize(size),
      "current-db-size-in-use-bytes-diff": inUse - before.inUse,
      "current-db-size-in-use-bytes": inUse,
      "current-db-size-in-use": humanSize(inUse),
      took: formatDuration(clock.nowMs() - before.ms),
    });
  };
}

/**
 * Page fill factors. Revisions only ascend and their records never grow, so pages of `key` can be
 * filled completely. etcd fills them to 90% (backend/batch_tx.go, `UnsafeSeqPut`).
 */
export const fillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.5);

/** Defragmentation packs the pages of all buckets tightly (backend.go, `defragdb`). */
export const packedFillOf = (bucket: string): number => (bucket === "key" ? 1 : 0.9);
