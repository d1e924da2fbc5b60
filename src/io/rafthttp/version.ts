// Decides which versions of etcd are compatible (rafthttp's util.go). Only the major and minor
// version count.
import { parseVersion } from "../../base/index.ts";

export interface MajorMinor {
  readonly major: number;
  readonly minor: number;
}

/** A peer's header is checked more strictly than a stored version. */
const shape = /^\d{1,9}\.\d{1,9}\.\d{1,9}(?:-[0-9A-Za-z.-]+)?(?:\+[0-9A-Za-z.-]+)?$/;

/** An empty string means etcd 2.0. Returns undefined for an invalid version. */
export function parsePeerVersion(text: string): MajorMinor | undefined {
  if (text === "") return { major: 2, minor: 0 };
  return shape.test(text) ? parseVersion(text) : undefined;
}

/** Returns a negative number if `a` is older, and 0 if the versions are equal. */
export const compareVersions = (a: MajorMinor, b: MajorMinor): number =>
  a.major - b.major || a.minor - b.minor;

/** Whether a server of an older version has both kinds of stream: from 2.1 to 3.7. */
export const hasStreams = ({ major, minor }: MajorMinor): boolean =>
  (major === 2 && minor >= 1 && minor <= 3) || (major === 3 && minor <= 7);

/** One side's server version and minimum cluster version. */
export interface VersionPair {
  readonly server: MajorMinor | undefined;
  readonly minCluster: MajorMinor | undefined;
}

/** Returns why two members are incompatible, or undefined. An invalid version is incompatible. */
export function incompatibility(
  name: string,
  remote: VersionPair,
  local: VersionPair,
): string | undefined {
  if (remote.server === undefined || remote.minCluster === undefined) {
    return `remote version cannot be read: remote[${name}]`;
  }
  const versionsText = `remote[${name}]=${textOf(remote.server)}, local=${textOf(local.server!)}`;
  if (compareVersions(remote.server, local.minCluster!) < 0) {
    return `remote version is too low: ${versionsText}`;
  }
  if (compareVersions(remote.minCluster, local.server!) > 0) {
    return `local version is too low: ${versionsText}`;
  }
  return undefined;
}

const textOf = ({ major, minor }: MajorMinor): string => `${major}.${minor}.0`;
