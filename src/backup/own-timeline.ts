// Finds out which timeline a running cluster writes, when a copy of the cluster has used the same storage.
// The storage alone cannot tell, because both have one cluster ID. So the cluster's data is compared.
import { errorText } from "../base/index.ts";
import type { Archive } from "./archive/archive.ts";
import { type LossRecords, readLossRecords } from "./archive/data-loss.ts";
import { endOf } from "./archive/run-ends.ts";
import type { TimelineReport } from "./inspect.ts";
import { lackedEnd, lossesOf } from "./loss-rules.ts";
import {
  compare,
  comparedTimelinesMax,
  type ComparisonContext,
  liveMarkOf,
  readStored,
  type Verdict,
} from "./record/comparison.ts";

/**
 * Returns the reports as they apply to the running cluster with this ID. Only its own losses keep their
 * `lostBy`. `connect` is called only if the reports leave a doubt.
 */
export const relateToCluster = async (
  archive: Archive,
  reports: readonly TimelineReport[],
  clusterId: string,
  connect: () => Promise<ComparisonContext>,
): Promise<readonly TimelineReport[]> =>
  await relateByComparing(
    { reports, records: await readLossRecords(archive) },
    clusterId,
    async () => {
      const context = await connect();
      return (report) => verdictOn(context, report);
    },
  );

/** Compares the running cluster's data with a timeline. */
type Compare = (report: TimelineReport) => Promise<Pick<Verdict, "is">>;

/** The rule of `relateToCluster`, which the operator simulation runs with its own comparison. */
export async function relateByComparing(
  { reports: stored, records }: { reports: readonly TimelineReport[]; records: LossRecords },
  clusterId: string,
  connect: () => Promise<Compare>,
): Promise<readonly TimelineReport[]> {
  // A report names only one of the clusters that have lost its writes.
  const marked = records.markers.filter((marker) => marker.clusterId === clusterId);
  const reports = stored.map((report) =>
    marked.some(({ timeline }) => timeline === report.id)
      ? { ...report, lostBy: clusterId }
      : report,
  );
  const withSameId = reports.filter((report) => report.clusterId === clusterId);
  const isDoubtful = ({ id, lostBy, copies = [] }: TimelineReport): boolean =>
    lostBy === clusterId ||
    copies.length > 0 ||
    records.facts.some(({ kind, timeline }) => kind === "lacks" && timeline === id);
  if (!withSameId.some(isDoubtful)) return reports;
  // Like a writer, prefer the longest match, and then the last written one.
  const inOrder = withSameId
    .slice(-comparedTimelinesMax)
    .toReversed()
    .toSorted((a, b) => b.lastRevision - a.lastRevision);
  const uncompared = new Map<string, string>();
  try {
    const compareWith = await connect();
    for (const report of inOrder) {
      const { is } = await compareWith(report);
      if (is === "same") return withOwnTimeline(reports, records, report);
      if (is === "unknown") uncompared.set(report.id, "the cluster has compacted those revisions");
    }
  } catch (error) {
    for (const { id } of inOrder) uncompared.set(id, errorText(error));
  }
  return reports.map((report) =>
    uncompared.has(report.id) ? { ...report, uncompared: uncompared.get(report.id)! } : report,
  );
}

async function verdictOn(context: ComparisonContext, { id }: TimelineReport): Promise<Verdict> {
  const timeline = await context.archive.recent(id);
  if (timeline === undefined) throw new Error(`timeline ${id} was removed`);
  const stored = await readStored(context, timeline);
  return await compare(context, stored, await liveMarkOf(context));
}

function withOwnTimeline(
  reports: readonly TimelineReport[],
  records: LossRecords,
  own: TimelineReport,
): TimelineReport[] {
  const lost = lossesOf(own, own.clusterId!, records);
  // An idle writer may not have uploaded since the copy started, but its cluster is evidently running.
  const startedInLastRun = (owner: string): boolean =>
    lackedEnd(records, { owner, timeline: own.id })?.run === endOf(own.ends ?? []).run;
  return reports.map((report) => {
    if (lost.includes(report.id)) return { ...report, lostBy: own.clusterId };
    const lostBy = report.lostBy === own.clusterId ? undefined : report.lostBy;
    const isOfCopy =
      own.copies?.includes(report.id) === true ||
      (report.clusterId === own.clusterId && startedInLastRun(report.id));
    return { ...report, lostBy, isOwn: report === own, isOfCopy };
  });
}
