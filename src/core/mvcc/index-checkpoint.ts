// A saved key index, which lets a member start without reading every record. The caller must verify
// that it was made from this backend's history.
import type { Backend } from "./backend.ts";
import { finishedCompaction, scheduledCompaction } from "./compaction/compact-marks.ts";

/** The index at the end of main revision `revision`, without what compaction had deleted by then. */
export interface IndexCheckpoint {
  readonly revision: number;
  readonly compacted: number;
  /** Blocks of `imageBlockBytes`. The receiver owns them. */
  readonly blocks: readonly Uint8Array[];
}

/**
 * Returns true if a checkpoint of this history is still usable: the backend contains its newest
 * record, and no compaction has passed its revision. Such a compaction could have removed the
 * tombstones of keys that the checkpoint considers alive.
 */
export function isUsable(checkpoint: IndexCheckpoint, backend: Backend): boolean {
  const { revision, compacted, blocks } = checkpoint;
  if (blocks.length === 0 || revision < compacted) return false;
  const finished = finishedCompaction(backend);
  if (finished < compacted || Math.max(finished, scheduledCompaction(backend)) > revision) {
    return false;
  }
  const cursor = backend.records.cursor();
  return cursor.seekFrom(revision, 0) && cursor.main === revision;
}
