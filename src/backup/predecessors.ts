// Finds the backups over which empty members must not bootstrap.
import type { Archive } from "./archive/archive.ts";
import { isGivenUp } from "./archive/predecessor.ts";
import { candidatesOf, hasPeerUrl } from "./candidates.ts";
import { inspectTimeline, type TimelineReport } from "./inspect.ts";

/** The search ends after this many timelines that fit, last written first. */
const comparedTimelinesMax = 8;

export interface Predecessors {
  /** Members wait until each of these is restored or given up. */
  readonly awaited: readonly TimelineReport[];
  /** Clusters with the same names that wrote beside them, from other addresses. */
  readonly others: readonly TimelineReport[];
}

/**
 * The candidates among the timelines that share a name or a peer URL with the members. A timeline whose names
 * cannot be read may be theirs too, and never hides one that is.
 * @throws when the store cannot be read.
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
