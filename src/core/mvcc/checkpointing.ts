import type { Budget, Job } from "../../base/index.ts";
import { finishedCompaction } from "./compaction/compact-marks.ts";
import type { Store } from "./store.ts";
import { IndexImageWriter } from "./tree/index.ts";

interface CheckpointSink {
  /** Takes over a full block. */
  append(block: Uint8Array): void;
}

/**
 * Writes a checkpoint of the index as it is at the first step. The budget counts keys. Compactions
 * wait until this is done. Do not start it while one is halfway through, because the index is then
 * only partly updated. Returns false if the file format cannot represent the index.
 */
export function* checkpointing(store: Store, sink: CheckpointSink, budget: Budget): Job<boolean> {
  const [revision, compacted] = [store.currentRevision, finishedCompaction(store.backend)];
  const writer = new IndexImageWriter(store.index, revision, compacted);
  const release = store.delayCompactions(compacted);
  try {
    for (let isOver = false; !isOver;) {
      yield* budget.pause();
      isOver = writer.step(budget.left);
      for (const block of writer.blocks.splice(0)) sink.append(block);
    }
    return writer.isPossible;
  } finally {
    release();
  }
}
