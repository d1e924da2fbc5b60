// Chooses how far a restore raises the revision, so that no client has seen one of the new revisions before.
//
// The store knows only the revisions that were uploaded. A billion covers those that a cluster made afterwards.
// A cluster that was restored earlier may never have reached the store, though, and a restore writes nothing
// there. The margin therefore also grows with the time, faster than a cluster writes, so a later restore begins
// above an earlier one even if both read the same store.
import type { Timeline } from "../archive/timeline.ts";

const marginRevisions = 1_000_000_000;
const revisionsPerMs = 100;
/** Limits what a wrong clock can use up of the 2^53 revisions. */
const elapsedMsMax = 10 * 365 * 86_400_000;

/** The highest revision that any object of the store names, whether or not it can be restored. */
export const highestRevision = (stored: readonly Timeline[]): number =>
  stored.reduce((highest, { newest }) => Math.max(highest, newest.revision), 0);

/**
 * The amount to add to the restored `revision`. It depends on the clock, so choose it once for all members.
 * `seenRevision` is the highest that is known from elsewhere, such as from a member's own files.
 */
export function chooseBump(
  stored: readonly Timeline[],
  revision: number,
  nowMs: number,
  seenRevision = 0,
): number {
  // The timeline that has been silent longest gives a start that no running writer moves.
  const sinceMs = stored.reduce((min, { lastWrite }) => Math.min(min, lastWrite.timeMs), nowMs);
  const elapsedMs = Math.floor(Math.min(nowMs - sinceMs, elapsedMsMax));
  const highest = Math.max(highestRevision(stored), seenRevision);
  return highest + marginRevisions + revisionsPerMs * elapsedMs - revision;
}

/** Says so if a cluster that begins at `bumped` would use revisions that the store has seen. */
export function collisionText(stored: readonly Timeline[], bumped: number): string | undefined {
  const highest = highestRevision(stored);
  const timeline = stored.find(({ newest }) => newest.revision === highest);
  if (timeline === undefined || bumped > highest) return undefined;
  return (
    `the cluster begins at revision ${bumped}, but timeline ${timeline.id} has reached ${highest}. ` +
    "Its clients can miss events, and fencing tokens go back. --auto-bump chooses a revision above all"
  );
}

export const bumpNote = (bumped: number): string =>
  `the cluster begins at revision ${bumped}, and its history before that is compacted: ` +
  "`quorate undo` cannot go back further, but `quorate revert --from-backup` can";
