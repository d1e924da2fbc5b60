// Compares versions by major and minor number, and logs and stores changes of the cluster version.
import { type Id64, id64Hex, parseVersion } from "../../../base/index.ts";
import { admitsLegacyMembers, type ClusterRecords } from "../../../core/apply/index.ts";
import type { Log } from "../../../io/host/index.ts";

export interface VersionDeps {
  readonly options: { readonly serverVersion: string };
  readonly log: Log;
  readonly clusterId: Id64;
  readonly memberId: Id64;
  readonly records: ClusterRecords;
}

/**
 * Logs and stores a new cluster version. Throws if this member is too old for it.
 *
 * Returns true if a snapshot must be taken, so that another etcd never has to replay the current
 * log. That is the case after a downgrade, and after the last v2 request.
 */
export function clusterVersionChanged(
  state: VersionDeps,
  version: string,
  previous: string | undefined,
): boolean {
  const { options, log, records } = state;
  if (isLessMinor(options.serverVersion, version)) throw invalidDowngrade(state, version);
  const cluster = { "cluster-version": shortText(version) };
  const fields = {
    "cluster-id": id64Hex(state.clusterId),
    "local-member-id": id64Hex(state.memberId),
  };
  if (previous === undefined) log.info("set initial cluster version", { ...fields, ...cluster });
  else {
    const change = { from: shortText(previous), to: shortText(version) };
    log.info("updated cluster version", { ...fields, ...change });
  }
  log.info("enabled capabilities for version", cluster);
  const isLowered = previous !== undefined && isLessMinor(version, previous);
  if (isLowered) {
    log.info("Cluster version downgrade detected, forcing snapshot", {
      "prev-cluster-version": previous,
      "new-cluster-version": version,
    });
  }
  followByStorage(version, records, log);
  const downgrade = records.downgrade();
  const leavesV2 = ["3.4.0", "3.5.0"].includes(previous ?? "") && !admitsLegacyMembers(version);
  if (downgrade?.enabled !== true) return isLowered || leavesV2;
  if (minorText(downgrade.targetVersion) === minorText(version)) {
    log.info("The server is ready to downgrade", {
      "target-version": downgrade.targetVersion,
      "server-version": options.serverVersion,
    });
  }
  return isLowered;
}

/** The first version of etcd that stores a version in its database. */
const firstStorageVersion = "3.6.0";

/**
 * Sets the storage version to the cluster version, if that is at least 3.6. A new cluster has
 * version 3.0 until all initial members have responded, and etcd rejects a database that is marked
 * with it.
 */
export function followByStorage(version: string, records: ClusterRecords, log: Log): void {
  if (isLessMinor(version, firstStorageVersion) || records.storageVersion() === version) return;
  records.saveStorageVersion(version);
  log.info("updated storage version", { "new-storage-version": version });
}

const shortText = (version: string): string => version.replace(/\.\d+$/, "");

export interface Minor {
  readonly major: number;
  readonly minor: number;
}

/** Parses versions such as `3.7.3` or `3.7.0-rc.1`; undefined if invalid. */
export const minorOf: (version: string) => Minor | undefined = parseVersion;

/** Normalizes a version to X.Y.0. Invalid text is returned unchanged. */
export const minorText = (version: string): string => {
  const minor = minorOf(version);
  return minor === undefined ? version : `${minor.major}.${minor.minor}.0`;
};

/** Returns true if `target` is the previous minor version, which is the only allowed downgrade. */
export const isOneMinorBelow = (target: Minor, from: Minor): boolean =>
  target.major === from.major && target.minor === from.minor - 1;

export function isLessMinor(version: string, than: string): boolean {
  const [a, b] = [minorOf(version), minorOf(than)];
  if (a === undefined || b === undefined) return false;
  return a.major < b.major || (a.major === b.major && a.minor < b.minor);
}

/**
 * Logs and returns the fatal error for a member that is older than the cluster version
 * (version.mustDetectDowngrade).
 */
export function invalidDowngrade(
  { log, options }: { log: Log; options: { serverVersion: string } },
  clusterVersion: string,
): Error {
  const what = "invalid downgrade; server version is lower than determined cluster version";
  log.error(what, {
    "current-server-version": options.serverVersion,
    "determined-cluster-version": clusterVersion.replace(/\.\d+$/, ""),
  });
  return new Error(what);
}
