// Repeats the cluster's compaction while changes are replayed, so that a restore needs disk space
// only for its result, and not for all the history since the snapshot.
import { Budget, humanSize } from "../../base/index.ts";
import { type KeyValueHash, Store } from "../../core/mvcc/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import { commitAll } from "../../offline/index.ts";
import type { Batch } from "../archive/batch.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import { byPoint, type Point } from "../archive/names.ts";
import type { Step } from "../archive/timeline.ts";
import { mapConcurrently, parallelRequests } from "../waiting.ts";

/** The amount of compaction work between two commits. One unit takes about a microsecond. */
const compactionBudget = 500_000;
/**
 * A replay compacts after this many bytes, or after an eighth of the database if that is more,
 * because each compaction reads all keys.
 */
const uncompactedBytesMin = 64 << 20;
/** Extra disk space for those bytes, and for the pages that a commit copies. */
const spareBytes = 256 << 20;

/**
 * What the newest changes tell us about the restored database, before the replay starts. It
 * determines how far the replay may compact, and how much disk space it needs.
 */
export interface ReplayForecast {
  /** The cluster's last compaction before the moment; 0 when none was recorded. */
  compacted: number;
  /** The size of the changes after that compaction. */
  keptBytes: number;
  /** The last hash that was recorded, if it was asked for. */
  hash: KeyValueHash | undefined;
}

/**
 * Reads the batches backwards from `target` until it has passed the cluster's last compaction. With
 * `withHash`, it continues until it has also found a recorded hash.
 */
export async function readForecast(
  steps: readonly Step[],
  read: (step: Step) => Promise<Batch[]>,
  { target, withHash }: { target: Point; withHash: boolean },
): Promise<ReplayForecast> {
  const forecast: ReplayForecast = { compacted: 0, keptBytes: 0, hash: undefined };
  const needed = steps.filter(
    (_, at) => at === 0 || steps[at - 1]!.changes.revision <= target.revision,
  );
  // Skip damaged objects here. The replay reports them if they matter.
  const readWhole = (step: Step): Promise<Batch[]> =>
    read(step).catch((error: unknown) => {
      if (!(error instanceof DamagedObjectError)) throw error;
      return [];
    });
  for await (const batches of mapConcurrently(needed.toReversed(), parallelRequests, readWhole)) {
    for (const { head, events } of batches.toReversed()) {
      if (byPoint(head, target) > 0) continue;
      forecast.compacted ||= head.compacted ?? 0;
      if (withHash) forecast.hash ??= head.hash;
      if (head.revision > forecast.compacted) forecast.keptBytes += events.length;
      else if (!withHash || forecast.hash !== undefined) return forecast;
    }
  }
  return forecast;
}

export const isCompactionDue = (backend: FileBackend, appendedBytes: number): boolean =>
  appendedBytes >= Math.max(uncompactedBytesMin, backend.sizeBytes() / 8);

/**
 * Compacts the database at `revision`. `before` is called with the store first, and may compact it
 * partly.
 */
export async function compact(
  backend: FileBackend,
  revision: number,
  before?: (store: Store) => void,
): Promise<void> {
  const store = new Store(backend);
  before?.(store);
  if (revision > store.compactedRevision) store.compact(revision);
  for (const _step of store.compacting(new Budget(() => compactionBudget)))
    await commitAll(backend);
  await commitAll(backend);
}

/**
 * Returns the error for too little disk space. The result is at most the snapshot plus the kept
 * changes, and it is copied once, so twice that is needed.
 */
export function noSpaceError(folder: string, freeBytes: number, resultBytesMax: number): Error {
  const neededBytes = Math.max(2 * resultBytesMax, freeBytes) + spareBytes;
  return new Error(
    `the restore needs up to ${humanSize(neededBytes)} in ${folder}, ` +
      `which has ${humanSize(freeBytes)} free: free ${humanSize(neededBytes - freeBytes)} more, ` +
      "or choose another directory with --scratch-dir",
  );
}
