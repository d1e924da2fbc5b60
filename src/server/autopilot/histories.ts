// Decides whether one cluster's history replaces another's. `quorate recover restore` stores a record with
// the restored data, and the members that join copy it. These are pure functions.
import { type Id64, id64Hex, zeroId } from "../../base/index.ts";
import type { Fork, Report, Restore } from "./report.ts";

/** The data of one member: its cluster, and the operator's decisions that led to it. */
export interface History {
  /** In hex. */
  readonly clusterId: string;
  /** The addresses of the member that holds the data. */
  readonly peerUrls: readonly string[];
  readonly restore?: Restore | undefined;
  /** The time of the last forced start, or 0 if there was none. */
  readonly forcedMs: number;
}

export const lastForceMs = (forks: readonly Fork[] = []): number => forks.at(-1)?.wallMs ?? 0;

/** Undefined while the member is empty or is opening its files. */
export function historyOf(report: Report): History | undefined {
  const { peerUrls, restore, forks } = report;
  const side = report.cluster ?? report.split?.own;
  if (side === undefined) return undefined;
  return { clusterId: id64Hex(side.clusterId), peerUrls, restore, forcedMs: lastForceMs(forks) };
}

/** When an operator last chose this history, by restoring it or by forcing it. */
export const chosenMs = ({ restore, forcedMs }: History): number =>
  Math.max(restore?.wallMs ?? 0, forcedMs);

/** Whether the restore of `restored` was meant for the machine that holds `other`. */
const coversMachine = (restored: History, other: History): boolean =>
  other.peerUrls.some((url) => restored.restore?.peerUrls.includes(url));

const namesCluster = (restored: History, other: History): boolean =>
  restored.restore?.clusterIds.includes(other.clusterId) === true;

/** A cluster id is not enough, because a staging copy is restored from production's backup too. */
function wasRestoredOver(restored: History, old: History): boolean {
  if (!coversMachine(restored, old)) return false;
  if (namesCluster(restored, old)) return true;
  // A restore cannot name an earlier restore that never reached the backup storage.
  if (old.restore === undefined || namesCluster(old, restored)) return false;
  return coversMachine(old, restored) && old.restore.wallMs < restored.restore!.wallMs;
}

/** A restore replaces the old history, unless an operator has gone back to it with a later force. */
export function replaces(winner: History | undefined, loser: History | undefined): boolean {
  if (winner === undefined || loser === undefined) return false;
  if (winner.clusterId === loser.clusterId) return false;
  if (wasRestoredOver(winner, loser)) return loser.forcedMs <= chosenMs(winner);
  return wasRestoredOver(loser, winner) && winner.forcedMs > chosenMs(loser);
}

/** Whether the members of `loser` stop serving their data when they reach `winner`, after a restore or a force. */
export function supersedes(winner: History | undefined, loser: History | undefined): boolean {
  if (winner === undefined || loser === undefined) return false;
  return winner.clusterId === loser.clusterId
    ? winner.forcedMs > loser.forcedMs
    : replaces(winner, loser);
}

/** Whether `rival` may stop `own` by having more members. That is left for clusters that nobody chose between. */
export function mayOutnumber(rival: History, own: History): boolean {
  if (replaces(own, rival) || namesCluster(own, rival)) return false;
  const isCopyElsewhere = namesCluster(rival, own) && !coversMachine(rival, own);
  return !isCopyElsewhere;
}

/** The running member whose history replaces the history of `member`, if there is one. */
export const replacerOf = (member: Report, reports: readonly Report[]): Report | undefined =>
  reports.find((one) => one.cluster !== undefined && replaces(historyOf(one), historyOf(member)));

/** The restore that a cluster began with. Its members of earlier releases do not report it. */
export const restoreOf = (clusterId: Id64, reports: readonly Report[]): Restore | undefined =>
  reports.find(({ cluster, restore }) => cluster?.clusterId === clusterId && restore)?.restore;

/**
 * The report to send to the member `askerId`. Release 0.5 ignores restores, but stops and keeps its files
 * when its own cluster has forked. So a replaced member of that release is shown a fork that shares no entry.
 */
export function reportFor(askerId: Id64, self: Report, reports: readonly Report[]): Report {
  const asker = reports.find(({ id }) => id === askerId);
  if (asker?.cluster === undefined || asker.forks === undefined || asker.knowsRestores) return self;
  if (replacerOf(asker, [self]) === undefined) return self;
  const fork = { id: self.id, wallMs: chosenMs(historyOf(self)!), index: 0 };
  return {
    ...self,
    forks: [...asker.forks, fork],
    cluster: { ...self.cluster!, clusterId: asker.cluster.clusterId, removedId: zeroId },
  };
}
