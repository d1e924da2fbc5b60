// Determines which clusters an operator could mean by "the backup" in a backup storage.
//
// If the storage has one cluster, and another begins after it has stopped, the second is its
// successor, as after a restore. Clusters that write concurrently are all candidates, whatever
// their names and whichever wrote last. One of them is succeeded only by a later cluster with its
// ID or one of its peer URLs.
//
// For example, production is copied to a staging cluster that backs up into the same folder. Both
// remain candidates when production dies, and when staging is restored again the next night.
import { assert } from "../base/index.ts";
import type { Archive } from "./archive/archive.ts";
import { jitterMs, pointText, timeText } from "./archive/names.ts";
import type { Timeline } from "./archive/timeline.ts";
import {
  beganMs,
  haveSameId,
  inspectTimelines,
  keyText,
  lossText,
  printable,
  type TimelineReport,
  timelineText,
} from "./inspect.ts";
import { withoutOvertakenSaves } from "./overtaken-saves.ts";

/**
 * Returns true if two timelines were written concurrently, according to their timestamps or to what
 * one of their writers saw.
 */
export const wereWrittenConcurrently = (one: TimelineReport, other: TimelineReport): boolean =>
  (endsAfterBeginning(one, other) && endsAfterBeginning(other, one)) ||
  hasRunBeside(one, other) ||
  hasRunBeside(other, one);

/** A timeline has not ended before it began, whatever a wrong clock has stamped on its last write. */
const endsAfterBeginning = (one: TimelineReport, other: TimelineReport): boolean =>
  Math.max(one.lastWriteMs, beganMs(one)) > beganMs(other) + jitterMs;

const hasRunBeside = (
  { beside, copies, knownCopies }: TimelineReport,
  { id }: TimelineReport,
): boolean => [beside, copies, knownCopies].some((ids) => ids?.includes(id));

export const hasPeerUrl = (report: TimelineReport, peerUrls: readonly string[] = []): boolean =>
  report.peerUrls?.some((url) => peerUrls.includes(url)) === true;

/**
 * A cluster and its copy have the same ID and peer URLs. So a timeline that begins after both have
 * stopped may continue either, and succeeds neither. Only a restore under a new ID is a choice between them.
 */
const mayContinueRival = (
  next: TimelineReport,
  earlier: TimelineReport,
  reports: readonly TimelineReport[],
): boolean =>
  (next.clusterId === earlier.clusterId || next.isRestored !== true) &&
  reports
    .filter((rival) => rival !== earlier && wereWrittenConcurrently(rival, earlier))
    .some((rival) => haveSameId(rival, earlier) && !wereWrittenConcurrently(rival, next));

/**
 * Returns the last timeline of each cluster that has keys and no successor, in the order of
 * `reports`. It also includes the last timeline that was written from one of `peerUrls`, and any
 * timeline whose writes a candidate has lost.
 */
export function candidatesOf(
  reports: readonly TimelineReport[],
  peerUrls?: readonly string[],
): TimelineReport[] {
  const withKeys = withoutOvertakenSaves(reports).filter(
    ({ newestRestorable }) => (newestRestorable?.revision ?? 1) > 1,
  );
  let last: TimelineReport[] = [];
  for (const next of withKeys.toSorted((a, b) => beganMs(a) - beganMs(b))) {
    // If the only cluster's end time is unreliable, the next one may be a copy that ran at the same
    // time.
    const isOnlyOne = last.length === 1 && last[0]!.endsMisdated !== true;
    const isSucceeded = (earlier: TimelineReport): boolean =>
      !wereWrittenConcurrently(earlier, next) &&
      // A timeline is not older than one that its writer found in the storage, whatever its date says.
      !next.seenBy?.includes(earlier.id) &&
      !mayContinueRival(next, earlier, last) &&
      (isOnlyOne ||
        hasPeerUrl(earlier, next.peerUrls) ||
        (earlier.clusterId !== undefined && earlier.clusterId === next.clusterId));
    last = [...last.filter((earlier) => !isSucceeded(earlier)), next];
  }
  assert(last.length > 0 || withKeys.length === 0, "a storage with keys has a candidate");
  const own = last.some((report) => hasPeerUrl(report, peerUrls))
    ? undefined
    : withKeys.findLast((report) => hasPeerUrl(report, peerUrls));
  const isLost = ({ lostBy, lossOwners = [] }: TimelineReport): boolean =>
    lostBy !== undefined &&
    last.some(({ id, clusterId }) => clusterId === lostBy || lossOwners.includes(id));
  return withKeys.filter((report) => last.includes(report) || report === own || isLost(report));
}

/** Returns what a restore would offer on any of the machines, or for any one cluster ID. */
function everyCandidateOf(reports: readonly TimelineReport[]): Set<TimelineReport> {
  const urls = new Set(reports.flatMap(({ peerUrls = [] }) => peerUrls));
  const clusterIds = new Set(reports.map(({ clusterId }) => clusterId));
  return new Set([
    ...candidatesOf(reports),
    ...[...urls].flatMap((url) => candidatesOf(reports, [url])),
    ...[...clusterIds].flatMap((id) => candidatesOf(reports.filter((one) => one.clusterId === id))),
  ]);
}

/** Returns the timelines that may be the only copy of a history, each with the reason. */
export function irreplaceable(reports: readonly TimelineReport[]): Map<string, string> {
  const restorable = reports.filter(({ newestRestorable }) => newestRestorable !== undefined);
  const newest = new Map(restorable.map((report) => [report.clusterId, report]));
  const offered = everyCandidateOf(reports);
  const reasons = new Map<string, string>();
  for (const report of restorable) {
    const { id, clusterId, lostBy, unreadable } = report;
    if (clusterId === undefined)
      reasons.set(id, `may contain the only backup of a cluster: ${unreadable}`);
    else if (lostBy !== undefined) reasons.set(id, "contains writes that its cluster has lost");
    else if (newest.get(clusterId) === report)
      reasons.set(id, `contains the newest backup of ${timelineText(report)}`);
    else if (offered.has(report))
      reasons.set(id, `may contain the only backup of a history: ${timelineText(report)}`);
  }
  return reasons;
}

export const findCandidates = async (
  archive: Archive,
  stored: readonly Timeline[],
  peerUrls?: readonly string[],
): Promise<TimelineReport[]> => candidatesOf(await inspectTimelines(archive, stored), peerUrls);

export function peerUrlsText(
  report: TimelineReport,
  ownUrls: readonly string[] | undefined,
): string {
  if (report.peerUrls === undefined) return "peer URLs unknown";
  const match = hasPeerUrl(report, ownUrls) ? ", which match this cluster's" : "";
  return `peer URLs ${report.peerUrls.toSorted().map(printable).join(" ")}${match}`;
}

/**
 * Describes a timeline by the facts that stay the same while it is written. `ownUrls` are the
 * caller's peer URLs.
 */
export const identityText = (report: TimelineReport, ownUrls?: readonly string[]): string =>
  `timeline ${report.id} (cluster ${report.clusterId ?? "unknown"}, begun ${timeText(beganMs(report))}, ` +
  `${peerUrlsText(report, ownUrls)}${keyText(report)})`;

/** What listings and manifests say about a timeline. Each position has the same subject for all timelines. */
const detailsOf = (report: TimelineReport, ownUrls?: readonly string[]): string[] => [
  `begun ${timeText(beganMs(report))}`,
  `first revision ${report.startRevision ?? "unknown"}`,
  `cluster ${report.clusterId ?? "unknown"}`,
  `members ${printable(report.members?.toSorted().join(" ") ?? "unknown")}`,
  `last writer ${printable(report.lastWriter ?? "unknown")}`,
  peerUrlsText(report, ownUrls),
];

/** Describes a candidate in one line: where it ends, and how it differs from the other `candidates`. */
export function candidateText(
  report: TimelineReport,
  candidates: readonly TimelineReport[],
  ownUrls?: readonly string[],
): string {
  const all = candidates.map((candidate) => detailsOf(candidate, ownUrls));
  const differences = detailsOf(report, ownUrls).filter((detail, at) =>
    all.some((details) => details[at] !== detail),
  );
  const end = `${report.id}: up to ${pointText(report.newestRestorable!)}`;
  const text = [end, ...differences].join(", ") + keyText(report);
  const loss = lossText(report);
  return loss === undefined ? text : `${text}; ${loss}`;
}

export const choicePage = '"Choose a timeline" in docs/copies.md';

/** A copy has either its original's cluster ID or, if it was restored, usually its member names. */
const mayBeCopyOf = (one: TimelineReport, other: TimelineReport): boolean =>
  haveSameId(one, other) ||
  one.isRestored === true ||
  one.members?.some((name) => other.members?.includes(name)) === true;

/** Returns the lines that follow a list of timelines, if one of them may be a copy's. */
export function copyDoubtText(reports: readonly TimelineReport[]): string {
  if (!reports.some((one) => reports.some((other) => one !== other && mayBeCopyOf(one, other))))
    return "";
  return (
    "\nA copy of the cluster may have written one of these timelines, even the one with the newest writes." +
    `\nCompare their keys before you choose: see ${choicePage}.`
  );
}

/** Lists the candidates for an operator to choose from, each on a new line. */
export const candidatesText = (
  candidates: readonly TimelineReport[],
  ownUrls?: readonly string[],
): string =>
  candidates.map((report) => `\n  ${candidateText(report, candidates, ownUrls)}`).join("") +
  copyDoubtText(candidates);
