// Tells which clusters an operator could mean by "the backup" of a store.
//
// A cluster that begins after the only other one has ended is its successor, as after a restore. Clusters that
// write side by side are all candidates, whatever their names and whichever wrote last. One of them has a
// successor only in a later cluster with its id or one of its peer URLs. For example, production is copied to
// a staging cluster that backs up into the same folder. Both stay candidates when production dies, and when
// staging is restored again the next night.
import type { Archive } from "./archive/archive.ts";
import { jitterMs, pointText, timelineStartMs, timeText } from "./archive/names.ts";
import type { Timeline } from "./archive/timeline.ts";
import {
  inspectTimelines,
  keyText,
  printable,
  type TimelineReport,
  timelineText,
} from "./inspect.ts";

/** Retention removes the first objects of a timeline, but its name keeps the second in which it began. */
export const beganMs = ({ id, firstWriteMs }: TimelineReport): number =>
  Math.min(firstWriteMs, (timelineStartMs(id) ?? Infinity) + 1000);

/** Whether both were written during the same time, by the clocks or as one of their writers has seen. */
export const areSideBySide = (one: TimelineReport, other: TimelineReport): boolean =>
  (one.lastWriteMs > beganMs(other) + jitterMs && other.lastWriteMs > beganMs(one) + jitterMs) ||
  one.beside?.includes(other.id) === true ||
  other.beside?.includes(one.id) === true;

export const hasPeerUrl = (report: TimelineReport, peerUrls: readonly string[] = []): boolean =>
  report.peerUrls?.some((url) => peerUrls.includes(url)) === true;

/**
 * The last timeline of each cluster that holds keys and has no successor, in the order of `reports`. The last
 * one that was written from one of `peerUrls` always counts, and so does one whose writes a candidate has lost.
 */
export function candidatesOf(
  reports: readonly TimelineReport[],
  peerUrls?: readonly string[],
): TimelineReport[] {
  const withKeys = reports.filter(({ newestRestorable }) => (newestRestorable?.revision ?? 1) > 1);
  let last: TimelineReport[] = [];
  for (const next of withKeys.toSorted((a, b) => beganMs(a) - beganMs(b))) {
    // Unless it is known when the only one has ended, the next may be a copy that ran beside it.
    const isOnlyOne = last.length === 1 && last[0]!.endsMisdated !== true;
    const isSucceeded = (earlier: TimelineReport): boolean =>
      !areSideBySide(earlier, next) &&
      (isOnlyOne ||
        hasPeerUrl(earlier, next.peerUrls) ||
        (earlier.clusterId !== undefined && earlier.clusterId === next.clusterId));
    last = [...last.filter((earlier) => !isSucceeded(earlier)), next];
  }
  const own = last.some((report) => hasPeerUrl(report, peerUrls))
    ? undefined
    : withKeys.findLast((report) => hasPeerUrl(report, peerUrls));
  const isLost = ({ lostBy }: TimelineReport): boolean =>
    lostBy !== undefined && last.some(({ clusterId }) => clusterId === lostBy);
  return withKeys.filter((report) => last.includes(report) || report === own || isLost(report));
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
  return `peer URLs ${report.peerUrls.map(printable).join(" ")}${match}`;
}

/** What does not change while a timeline is written. `ownUrls` are the peer URLs of whoever asks. */
export const identityText = (report: TimelineReport, ownUrls?: readonly string[]): string =>
  `timeline ${report.id} (cluster ${report.clusterId ?? "unknown"}, begun ${timeText(beganMs(report))}, ` +
  `${peerUrlsText(report, ownUrls)}${keyText(report)})`;

/** One line with all that tells candidates apart. */
export const candidateText = (report: TimelineReport, ownUrls?: readonly string[]): string =>
  `${report.id}: up to ${pointText(report.newestRestorable!)}, begun ${timeText(beganMs(report))}, ` +
  `${timelineText(report)}, ${peerUrlsText(report, ownUrls)}` +
  (report.lostBy === undefined ? "" : "; a later cluster has lost these writes");
