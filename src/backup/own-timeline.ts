// Finds out which timeline a running cluster writes, when a copy of the cluster has used the same storage.
// The storage alone cannot tell, because both have one cluster ID. So the cluster's data is compared.
import { errorText } from "../base/index.ts";
import { withOpenEnd } from "./archive/copies.ts";
import { copiesOf, type TimelineReport } from "./inspect.ts";
import {
  compare,
  comparedTimelinesMax,
  type ComparisonContext,
  liveMarkOf,
  readStored,
  type Verdict,
} from "./record/comparison.ts";

/**
 * Returns the reports as they apply to the running cluster with this ID. The timeline that it writes is not
 * lost, and neither are those of its copies, which get `isOfCopy`. `connect` is called only if the reports
 * leave a doubt.
 */
export const relateToCluster = (
  reports: readonly TimelineReport[],
  clusterId: string,
  connect: () => Promise<ComparisonContext>,
): Promise<readonly TimelineReport[]> =>
  relateByComparing(reports, clusterId, async () => {
    const context = await connect();
    return (report) => verdictOn(context, report);
  });

/** Compares the running cluster's data with a timeline. */
type Compare = (report: TimelineReport) => Promise<Pick<Verdict, "is">>;

/** The rule of `relateToCluster`, which the operator simulation runs with its own comparison. */
export async function relateByComparing(
  reports: readonly TimelineReport[],
  clusterId: string,
  connect: () => Promise<Compare>,
): Promise<readonly TimelineReport[]> {
  const withSameId = reports.filter((report) => report.clusterId === clusterId);
  const doubtful = withSameId
    .filter(({ lostBy, copies = [] }) => lostBy === clusterId || copies.length > 0)
    .slice(-comparedTimelinesMax);
  if (doubtful.length === 0) return reports;
  const uncompared = new Map<string, string>();
  try {
    const compareWith = await connect();
    for (const report of inOrderOfProof(doubtful, withSameId)) {
      const { is } = await compareWith(report);
      if (is === "same") return await withOwnTimeline(compareWith, reports, report);
      if (is === "unknown") uncompared.set(report.id, "the cluster has compacted those revisions");
    }
  } catch (error) {
    for (const { id } of doubtful) uncompared.set(id, errorText(error));
  }
  return reports.map((report) =>
    uncompared.has(report.id) ? { ...report, uncompared: uncompared.get(report.id)! } : report,
  );
}

/**
 * Returns the timelines of which a match shows that the cluster writes them, with the last written one first.
 * A timeline that was begun to leave a shared one matches both clusters until it has a write. So it comes last,
 * and not at all if a writer has since begun another timeline or recorded a loss of the shared one.
 */
function inOrderOfProof(
  doubtful: readonly TimelineReport[],
  withSameId: readonly TimelineReport[],
): TimelineReport[] {
  const sharedOf = ({ beside = [] }: TimelineReport): TimelineReport[] =>
    withSameId.filter(({ id }) => beside.includes(id));
  const matchesEitherSide = (report: TimelineReport): boolean =>
    report.lastRevision === report.startRevision && sharedOf(report).length > 0;
  const isDisputed = (report: TimelineReport): boolean =>
    withSameId.some(({ id }) => id > report.id) ||
    sharedOf(report).some(({ lostBy }) => lostBy === report.clusterId);
  const lastFirst = doubtful.toReversed();
  return [
    ...lastFirst.filter((report) => !matchesEitherSide(report)),
    ...lastFirst.filter((report) => matchesEitherSide(report) && !isDisputed(report)),
  ];
}

async function verdictOn(context: ComparisonContext, { id }: TimelineReport): Promise<Verdict> {
  const timeline = await context.archive.recent(id);
  if (timeline === undefined) throw new Error(`timeline ${id} was removed`);
  const stored = await readStored(context, timeline);
  return await compare(context, stored, await liveMarkOf(context));
}

async function withOwnTimeline(
  compareWith: Compare,
  reports: readonly TimelineReport[],
  own: TimelineReport,
): Promise<TimelineReport[]> {
  const copies = new Set<TimelineReport>();
  for (const other of copiesOf(withOpenEnd(own), reports)) {
    // A second writer of the same cluster can also begin a timeline, for example after a gap.
    const isAhead = other.lastRevision > own.lastRevision;
    if (!isAhead || (await compareWith(other)).is !== "same") copies.add(other);
  }
  return reports.map((report) => {
    if (report !== own && !copies.has(report)) return report;
    const lostBy = report.lostBy === own.clusterId ? undefined : report.lostBy;
    return { ...report, lostBy, isOfCopy: report !== own };
  });
}
