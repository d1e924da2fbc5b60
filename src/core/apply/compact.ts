import type { Compaction, Store } from "../mvcc/index.ts";
import type { CompactionRequest } from "../proto/index.ts";
import type { KvResponse } from "./response.ts";

/**
 * Compaction: the logical step (apply/backend.go Compaction). `store.compactStep` does the rest.
 * @throws compacted, futureRev
 */
export function applyCompaction(
  store: Store,
  request: CompactionRequest,
): { response: KvResponse; compaction: Compaction } {
  const compaction = store.compact(request.revision);
  // etcd reads the header's revision with a range, which its metrics count.
  store.counts.ranges++;
  return { response: { revision: store.currentRevision, body: undefined }, compaction };
}
