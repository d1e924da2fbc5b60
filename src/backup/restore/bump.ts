// Chooses how far a restore raises the revision, so that no client has seen any of the new
// revisions before.
//
// The highest revision in the backup storage is not enough. A cluster that was restored earlier may
// never have uploaded to it, and a spare storage has seen no later restore at all. A restored
// cluster therefore begins at a revision that is derived from the clock, and that grows faster than
// a cluster can write.
//
// If a known revision is already that high, a clock was wrong or someone has bumped further. The
// cluster then begins a billion above the known revision. That margin also grows with time, so that
// two restores differ even though a restore writes nothing to the storage.
import type { Timeline } from "../archive/timeline.ts";

const marginRevisions = 1_000_000_000;
const revisionsPerMs = 100;
const epochMs = Date.UTC(2026, 0);
/** These limit how many of the 2^53 revisions a wrong clock can use up. */
const [elapsedMsMax, sinceEpochMsMax] = [10 * 365 * 86_400_000, 100 * 365 * 86_400_000];

/** The highest revision that any object of the store names, whether or not it can be restored. */
export const highestRevision = (stored: readonly Timeline[]): number =>
  stored.reduce((highest, { newest }) => Math.max(highest, newest.revision), 0);

/**
 * Returns the amount to add to the restored `revision`. It depends on the clock, so choose it once
 * for all members. `seenRevision` is the highest revision known from elsewhere, such as a member's
 * own files.
 */
export function chooseBump(
  stored: readonly Timeline[],
  revision: number,
  nowMs: number,
  seenRevision = 0,
): number {
  const highest = Math.max(highestRevision(stored), seenRevision);
  const byClock = revisionsPerMs * Math.floor(Math.min(nowMs - epochMs, sinceEpochMsMax));
  // A second of margin covers the writes that were not uploaded.
  if (byClock > highest + revisionsPerMs * 1000) return byClock - revision;
  // Measure from the timeline that has been idle longest, so that a running writer cannot move the
  // starting point.
  const sinceMs = stored.reduce((min, { lastWrite }) => Math.min(min, lastWrite.timeMs), nowMs);
  const elapsedMs = Math.floor(Math.min(nowMs - sinceMs, elapsedMsMax));
  return highest + marginRevisions + revisionsPerMs * elapsedMs - revision;
}

/**
 * Returns a warning if a cluster that begins at `bumped` would reuse revisions that are in the
 * backup storage.
 */
export function collisionText(stored: readonly Timeline[], bumped: number): string | undefined {
  const highest = highestRevision(stored);
  const timeline = stored.find(({ newest }) => newest.revision === highest);
  if (timeline === undefined || bumped > highest) return undefined;
  return (
    `the cluster begins at revision ${bumped}, but timeline ${timeline.id} ` +
    `has reached ${highest}. Clients can miss events, and fencing tokens will go backwards. ` +
    "Leave out --bump-revision to start above every revision in the backup"
  );
}

/** Tells the operator what a bumped restore means for `quorate undo`. */
export const bumpNote = (bumped: number): string =>
  `the cluster begins at revision ${bumped}, and its earlier history is compacted, ` +
  "so `quorate undo` cannot go back further. To restore older values, " +
  "use `quorate revert --from-backup` with the earlier `--timeline`";
