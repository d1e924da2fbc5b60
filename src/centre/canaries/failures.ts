// Reads the failures of canaries that machines have stored. A machine with plain prefixes has a folder of its own,
// so only a listing finds them.
import { type Etcd, isCompacted, isPermissionDenied } from "../../client/index.ts";
import {
  canaryFailuresIn,
  parseCanaryFailure,
  reportsPrefix,
  type StoredCanaryFailure,
} from "../../settings/index.ts";
import { type Permissions, readableParts } from "../permissions/index.ts";
import { listRanges } from "../ranges/index.ts";

interface Wanted {
  readonly digests: readonly string[];
  readonly revision?: number;
  readonly permissions: Permissions;
  readonly signal: AbortSignal | undefined;
}

/** Returns those that the user may read, and that are not compacted. */
export async function readCanaryFailures(
  etcd: Etcd,
  { digests, permissions, ...options }: Wanted,
): Promise<StoredCanaryFailure[]> {
  const names = new Set(digests.map((digest) => canaryFailuresIn("/") + digest));
  const ranges = readableParts({ prefix: reportsPrefix }, permissions);
  const failures: StoredCanaryFailure[] = [];
  try {
    for await (const { key } of listRanges(etcd, ranges, { ...options, keysOnly: true })) {
      if (!names.has(key.slice(key.lastIndexOf("/")))) continue;
      const pair = await etcd.get(key, options);
      const failure = pair && parseCanaryFailure(pair);
      if (failure !== undefined) failures.push(failure);
    }
  } catch (error) {
    if (!isPermissionDenied(error) && !isCompacted(error)) throw error;
  }
  return failures;
}
