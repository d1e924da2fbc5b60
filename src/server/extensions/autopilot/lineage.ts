// Decides whether one cluster's lineage replaces another's. A lineage is the cluster that some data belongs
// to, with the restore and the forced starts that led to it. `quorate recover restore` stores a record with
// the restored data, and the members that join copy it. These are pure functions.
import { type Id64, id64Hex } from "../../../base/index.ts";
import type { Fork, Report, Restore } from "./report.ts";

/** The data of one member: its cluster, and the operator's decisions that led to it. */
export interface Lineage {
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
export function lineageOf(report: Report): Lineage | undefined {
  const { peerUrls, restore, forks } = report;
  const side = report.cluster ?? report.split?.own;
  if (side === undefined) return undefined;
  return { clusterId: id64Hex(side.clusterId), peerUrls, restore, forcedMs: lastForceMs(forks) };
}

/** When an operator last chose this lineage, by restoring it or by forcing it. */
export const chosenMs = ({ restore, forcedMs }: Lineage): number =>
  Math.max(restore?.wallMs ?? 0, forcedMs);

/** Whether the restore of `restored` was meant for the machine that holds `other`. */
const coversMachine = (restored: Lineage, other: Lineage): boolean =>
  other.peerUrls.some((url) => restored.restore?.peerUrls.includes(url));

const namesCluster = (restored: Lineage, other: Lineage): boolean =>
  restored.restore?.clusterIds.includes(other.clusterId) === true;

/**
 * Returns true if `restored` came from a restore that was meant to replace `old`. A matching
 * cluster id is not enough, because a staging copy is restored from production's backup too.
 */
function wasRestoredOver(restored: Lineage, old: Lineage): boolean {
  if (!coversMachine(restored, old)) return false;
  if (namesCluster(restored, old)) return true;
  // A restore cannot name an earlier restore that never reached the backup storage.
  if (old.restore === undefined || namesCluster(old, restored)) return false;
  return coversMachine(old, restored) && old.restore.wallMs < restored.restore!.wallMs;
}

/** A restore replaces the old lineage, unless an operator has gone back to it with a later force. */
export function replaces(winner: Lineage | undefined, loser: Lineage | undefined): boolean {
  if (winner === undefined || loser === undefined) return false;
  if (winner.clusterId === loser.clusterId) return false;
  if (wasRestoredOver(winner, loser)) return loser.forcedMs <= chosenMs(winner);
  return wasRestoredOver(loser, winner) && winner.forcedMs > chosenMs(loser);
}

/** Whether the members of `loser` stop serving their data when they reach `winner`, after a restore or a force. */
export function supersedes(winner: Lineage | undefined, loser: Lineage | undefined): boolean {
  if (winner === undefined || loser === undefined) return false;
  return winner.clusterId === loser.clusterId
    ? winner.forcedMs > loser.forcedMs
    : replaces(winner, loser);
}

/**
 * Returns true if `rival` may stop `own` merely by having more members. That rule applies only if
 * no restore or force has decided between the two.
 */
export function mayOutnumber(rival: Lineage, own: Lineage): boolean {
  if (replaces(own, rival) || namesCluster(own, rival)) return false;
  const isCopyElsewhere = namesCluster(rival, own) && !coversMachine(rival, own);
  return !isCopyElsewhere;
}

/** The running member whose lineage replaces the lineage of `member`, if there is one. */
export const replacerOf = (member: Report, reports: readonly Report[]): Report | undefined =>
  reports.find((one) => one.cluster !== undefined && replaces(lineageOf(one), lineageOf(member)));

/** The restore that a cluster began with. Not each of its members may have stored it. */
export const restoreOf = (clusterId: Id64, reports: readonly Report[]): Restore | undefined =>
  reports.find(({ cluster, restore }) => cluster?.clusterId === clusterId && restore)?.restore;
