// Users, roles and the auth switch as the database stores them, password hashes included.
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

/** Grows with every change. etcd's auth revision alone stays the same when auth is enabled. */
export const authVersionOf = (auth: { revision: number; isEnabled: boolean }): number =>
  2 * auth.revision + Number(auth.isEnabled);

/** The version in a cluster that has never had a user or a role. */
export const firstAuthVersion = authVersionOf({ revision: 1, isEnabled: false });

export const isEnabledIn = (version: number): boolean => version % 2 === 1;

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

/** Replaces what the backend holds, unless that is newer. */
export function writeAuth(backend: Backend, { version, records }: AuthImage): void {
  if (version <= storedAuthVersion(backend)) return;
  for (const bucket of buckets) clearBucket(backend, bucket);
  for (const [bucket, key, value] of records)
    backend.put(bucket, bytesFromHex(key), bytesFromHex(value));
}
