// Recognizes the timelines that `backup save` begins next to a running backup. If the cluster has
// compacted since the last upload, a save cannot compare it with the running timeline, and begins its own.
// Once the running writer has stored that revision too, the saved timeline is not a rival of it.
import { beganMs, haveSameId, type TimelineReport } from "./inspect.ts";

/** Returns the reports without those of saved snapshots that a continuous backup has overtaken. */
export function withoutOvertakenSaves(reports: readonly TimelineReport[]): TimelineReport[] {
  const continuous = reports.filter(({ hasOnlySaves }) => hasOnlySaves !== true);
  const isOvertaken = (report: TimelineReport): boolean =>
    report.hasOnlySaves === true && continuous.some((running) => hasOvertaken(running, report));
  return reports.filter((report) => !isOvertaken(report));
}

function hasOvertaken(running: TimelineReport, saved: TimelineReport): boolean {
  const reached = running.newestRestorable?.revision ?? 0;
  if (!haveSameId(running, saved) || reached < saved.lastRevision) return false;
  // If a writer has found that the data differs, one of the two may be a copy's.
  const { lackedBy, seenBy = [] } = running;
  if (lackedBy === undefined || lackedBy.includes(saved.id)) return false;
  if (saved.lostBy !== undefined || saved.lackedBy?.includes(running.id) === true) return false;
  // A save never follows a timeline that is ahead of the cluster, so the higher revisions came later.
  const isFollowed = seenBy.includes(saved.id);
  if (isFollowed && reached > saved.lastRevision) return true;
  // Only the timestamps are left, as when a second save has followed the first. They are not trusted
  // for a timeline that a cluster has lost, because a wrong clock could then bring its data back.
  const hasContinued =
    beganMs(running) <= saved.firstWriteMs && saved.firstWriteMs < running.lastWriteMs;
  return hasContinued && (isFollowed || lackedBy.length === 0);
}
