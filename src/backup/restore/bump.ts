// Chooses how far a restore raises the revision, so that no client has seen one of the new revisions before.
//
// A store knows only the revisions that were uploaded to it. A cluster that was restored earlier may never have
// reached it, and a spare store has seen no later restore at all. So a restored cluster begins at a revision that
// the clock gives, and that grows faster than a cluster writes.
//
// If a known revision is not below that, a clock was wrong or somebody has bumped further. The cluster then begins a
// billion above the known one. That margin grows with the time too, because a restore writes nothing to the store.
import type { Timeline } from "../archive/timeline.ts";

const marginRevisions = 1_000_000_000;
const revisionsPerMs = 100;
const epochMs = Date.UTC(2026, 0);
/** Limits what a wrong clock can use up of the 2^53 revisions. */
const [elapsedMsMax, sinceEpochMsMax] = [10 * 365 * 86_400_000, 100 * 365 * 86_400_000];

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
  const highest = Math.max(highestRevision(stored), seenRevision);
  const byClock = revisionsPerMs * Math.floor(Math.min(nowMs - epochMs, sinceEpochMsMax));
  // A second of margin covers the writes that were not uploaded.
  if (byClock > highest + revisionsPerMs * 1000) return byClock - revision;
  // The timeline that has been silent longest gives a start that no running writer moves.
  const sinceMs = stored.reduce((min, { lastWrite }) => Math.min(min, lastWrite.timeMs), nowMs);
  const elapsedMs = Math.floor(Math.min(nowMs - sinceMs, elapsedMsMax));
  return highest + marginRevisions + revisionsPerMs * elapsedMs - revision;
}

/** Says so if a cluster that begins at `bumped` would use revisions that the store has seen. */
export function collisionText(stored: readonly Timeline[], bumped: number): string | undefined {
  const highest = highestRevision(stored);
  const timeline = stored.find(({ newest }) => newest.revision === highest);
  if (timeline === undefined || bumped > highest) return undefined;
  return (
    `the cluster begins at revision ${bumped}, but timeline ${timeline.id} ` +
    `has reached ${highest}. Clients can miss events, and fencing tokens will go backwards. ` +
    "Use --auto-bump to start above every revision in the backup"
  );
}

export const bumpNote = (bumped: number): string =>
  `the cluster begins at revision ${bumped}, and its earlier history is compacted, ` +
  "so `quorate undo` cannot go back further. To restore older values, " +
  "use `quorate revert --from-backup` with the earlier `--timeline`";
