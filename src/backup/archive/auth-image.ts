// A copy of the users, roles and auth setting as the database stores them, including password
// hashes.
import { createHash } from "node:crypto";
import { bytesFromHex, emptyBytes, hexOf } from "../../base/index.ts";
import { AuthRecords } from "../../core/auth/index.ts";
import type { Backend } from "../../core/mvcc/index.ts";
import { clearBucket } from "../../offline/index.ts";

const buckets = ["auth", "authRoles", "authUsers"] as const;

export interface AuthImage {
  readonly version: number;
  /** Keys and values are in hex. */
  readonly records: readonly (readonly [
    bucket: (typeof buckets)[number],
    key: string,
    value: string,
  ])[];
}

/**
 * Returns a number that grows with every auth change. etcd's auth revision is not enough, because
 * enabling auth does not change it.
 */
export const authVersionOf = (auth: { revision: number; isEnabled: boolean }): number =>
  2 * auth.revision + Number(auth.isEnabled);

/** The version in a cluster that has never had a user or a role. */
export const firstAuthVersion = authVersionOf({ revision: 1, isEnabled: false });

export const isEnabledIn = (version: number): boolean => version % 2 === 1;

/**
 * Identifies the users of a cluster without keys, because nothing else tells two such clusters apart.
 * It is undefined for a cluster that has had keys, or has never had users.
 */
export function usersDigestOf(image: AuthImage, revision: number): string | undefined {
  if (revision > 1 || image.version === firstAuthVersion) return undefined;
  // The bucket "auth" adds nothing to the version.
  const records = image.records.filter(([bucket]) => bucket !== "auth");
  return createHash("sha256").update(JSON.stringify(records)).digest("hex");
}

export function storedAuthVersion(backend: Backend): number {
  const records = new AuthRecords(backend);
  return authVersionOf({ revision: records.revision(), isEnabled: records.isEnabled() });
}

export function readAuth(backend: Backend): AuthImage {
  const records: AuthImage["records"][number][] = [];
  for (const bucket of buckets) {
    backend.visit(
      bucket,
      emptyBytes,
      undefined,
      (key, value) => records.push([bucket, hexOf(key), hexOf(value)]) > 0,
    );
  }
  return { version: storedAuthVersion(backend), records };
}

/** Replaces the backend's users and roles with the image, unless the backend's are at least as new. */
export function writeAuth(backend: Backend, { version, records }: AuthImage): void {
  if (version <= storedAuthVersion(backend)) return;
  for (const bucket of buckets) clearBucket(backend, bucket);
  for (const [bucket, key, value] of records)
    backend.put(bucket, bytesFromHex(key), bytesFromHex(value));
}
