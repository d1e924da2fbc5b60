// A saved key index, which spares a start from reading every record. The caller proves that it was made
// from the backend's history.
import { assert } from "../../base/index.ts";
import type { Backend } from "./backend.ts";
import { finishedCompaction, scheduledCompaction } from "./compaction/compact-marks.ts";
import type { Store } from "./store.ts";
import { IndexImageWriter } from "./tree/index.ts";

/** The index at the end of main revision `revision`, without what compaction had deleted by then. */
export interface IndexCheckpoint {
  readonly revision: number;
  readonly compacted: number;
  /** Blocks of `imageBlockBytes`. The receiver owns them. */
  readonly blocks: readonly Uint8Array[];
}

/**
 * Whether a checkpoint of this history is still usable: the backend has its newest record, and no
 * compaction has gone beyond it. That would have removed tombstones of keys that it takes to be alive.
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

/** Makes a checkpoint in steps, between transactions; compaction deletes nothing meanwhile. */
export class CheckpointJob {
  readonly revision: number;
  readonly compacted: number;
  readonly #release: () => void;
  readonly #writer: IndexImageWriter;
  #isOver = false;

  /** Returns undefined during a compaction, when the index is partly updated. */
  static begin(store: Store): CheckpointJob | undefined {
    return store.pendingCompactions > 0
      ? undefined
      : new CheckpointJob(store, store.compactedRevision);
  }

  /** Like `begin`, for the moment when a compaction was accepted and has taken no step. */
  static beforeCompaction(store: Store): CheckpointJob | undefined {
    if (store.pendingCompactions > 1) return undefined;
    return new CheckpointJob(store, finishedCompaction(store.backend));
  }

  private constructor(store: Store, compacted: number) {
    this.revision = store.currentRevision;
    this.compacted = compacted;
    this.#writer = new IndexImageWriter(store.index, this.revision, this.compacted);
    this.#release = store.delayCompactions(compacted);
  }

  /** Writes about `count` keys. Returns "failed" if the index exceeds the limits of an image. */
  step(count: number): "again" | "done" | "failed" {
    assert(!this.#isOver, "a job that is over takes no steps");
    const isOver = this.#writer.step(count);
    if (!isOver) return "again";
    this.cancel();
    return this.#writer.isPossible ? "done" : "failed";
  }

  /** Removes and returns the blocks that are full. */
  takeBlocks(): Uint8Array[] {
    return this.#writer.blocks.splice(0);
  }

  /** Abandons the checkpoint, and lets compaction continue. */
  cancel(): void {
    this.#isOver = true;
    this.#release();
  }
}
