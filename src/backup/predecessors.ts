// Finds the backups that should keep empty members from bootstrapping a new cluster.
import type { Archive } from "./archive/archive.ts";
import { isGivenUp } from "./archive/predecessor.ts";
import { candidatesOf, hasPeerUrl } from "./candidates.ts";
import { inspectTimeline, type TimelineReport } from "./inspect.ts";

/** The search stops after this many matching timelines, starting with the most recently written. */
const comparedTimelinesMax = 8;

export interface Predecessors {
  /** The members wait until each of these is restored or acknowledged as lost. */
  readonly awaited: readonly TimelineReport[];
  /** Clusters with the same member names that wrote concurrently, from other addresses. */
  readonly others: readonly TimelineReport[];
}

/**
 * Returns the restore candidates among the timelines that share a name or a peer URL with the
 * members. A timeline whose names cannot be read may also be theirs, so it is included, but it
 * never hides one that certainly is.
 * @throws if the storage cannot be read.
 */
export async function findPredecessors(
  archive: Archive,
  { names, peerUrls }: { names: readonly string[]; peerUrls: readonly string[] },
): Promise<Predecessors> {
  const fitting: TimelineReport[] = [];
  const givenUp = new Set<TimelineReport>();
  for (const id of await archive.store.call("listTimelines")) {
    const timeline = await archive.recent(id);
    if (timeline === undefined || (timeline.newestRestorable()?.revision ?? 1) === 1) continue;
    const report = await inspectTimeline(archive, timeline);
    // A "namesake" shares a member name with us, or has names that cannot be read.
    const isNamesake = report.members?.some((name) => names.includes(name)) ?? true;
    if (!isNamesake && !hasPeerUrl(report, peerUrls)) continue;
    if (await isGivenUp(archive, timeline)) givenUp.add(report);
    if (report.members === undefined && givenUp.has(report)) continue;
    if (fitting.unshift(report) === comparedTimelinesMax) break;
  }
  const candidates = candidatesOf(fitting, peerUrls);
  const hasOwn = candidates.some((report) => hasPeerUrl(report, peerUrls));
  const isElsewhere = (report: TimelineReport): boolean =>
    hasOwn && report.peerUrls !== undefined && !hasPeerUrl(report, peerUrls);
  return {
    awaited: candidates.filter((report) => !isElsewhere(report) && !givenUp.has(report)),
    others: candidates.filter(isElsewhere),
  };
}
