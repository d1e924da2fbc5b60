// Versions of the storage, and the steps between them (storage/schema/migration.go).
import type { Version } from "../../base/index.ts";

/** An etcd version. Only major and minor matter for files. */
export type StorageVersion = Version;

export const firstKnownVersion: StorageVersion = { major: 3, minor: 5, patch: 0 };
/** The first minor version whose database records its storage version. */
const firstNamedMinor = 6;
/** The newest minor version whose schema changes are known. */
const newestMinor = 7;

export const versionText = ({ major, minor, patch }: StorageVersion): string =>
  `${major}.${minor}.${patch}`;

export const isLess = (left: StorageVersion, right: StorageVersion): boolean =>
  (left.major - right.major || left.minor - right.minor || left.patch - right.patch) < 0;

/** Whether a database of this version records its storage version. */
export const recordsItsVersion = ({ major, minor }: StorageVersion): boolean =>
  major > 3 || minor >= firstNamedMinor;

/** The versions that a migration passes, without the current one. Throws for an unknown version. */
export function stepsBetween(current: StorageVersion, target: StorageVersion): StorageVersion[] {
  if (current.major !== target.major) {
    throw new Error("changing major storage version is not supported");
  }
  const steps: StorageVersion[] = [];
  const direction = current.minor < target.minor ? 1 : -1;
  for (let { minor } = current; minor !== target.minor; minor += direction) {
    // The schema changes between two versions are listed under the higher one.
    const changed = { ...current, minor: direction > 0 ? minor + 1 : minor, patch: 0 };
    if (changed.minor < firstNamedMinor || changed.minor > newestMinor) {
      throw new Error(`version "${versionText(changed)}" is not supported`);
    }
    steps.push({ ...current, minor: minor + direction, patch: 0 });
  }
  return steps;
}
