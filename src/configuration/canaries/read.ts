// Reads the pointers of canaries, and the requests that they name.
import { type Etcd, isPermissionDenied, type Pair } from "../../client/index.ts";
import {
  canariesPrefix,
  canaryKeyOf,
  type CanaryPointer,
  type CanaryStatus,
  canaryStatusOf,
  type Invalid,
  parsePointer,
  targetOf,
} from "../../settings/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { listRanges, mayHideKeys, type Permissions, type RangeSet } from "../history/index.ts";
import { readRequest } from "../requests/index.ts";

interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface StoredPointer {
  /** Safe to show. */
  readonly group: string;
  /** The pointer's modification revision. */
  readonly startedAt: number;
  readonly pointer: CanaryPointer | Invalid;
}

export interface Canary extends StoredPointer {
  readonly pointer: CanaryPointer;
  readonly status: CanaryStatus;
}

const storedPointerOf = ({ keyBytes, bytes, modRevision }: Pair): StoredPointer => ({
  group: escapeBytes(keyBytes.subarray(canariesPrefix.length)),
  startedAt: modRevision,
  pointer: parsePointer(Uint8Array.from(bytes)),
});

export async function readPointer(
  etcd: Etcd,
  group: string,
  options: ReadOptions,
): Promise<StoredPointer | undefined> {
  const pair = await etcd.get(canaryKeyOf(group), options);
  return pair && storedPointerOf(pair);
}

export async function* readPointers(
  etcd: Etcd,
  ranges: RangeSet,
  options: ReadOptions,
): AsyncGenerator<StoredPointer> {
  for await (const pair of listRanges(etcd, ranges, options)) yield storedPointerOf(pair);
}

/**
 * Returns the canary that a pointer stands for. It is a `leftover` if its request was decided or withdrawn,
 * and `unknown` if the pointer cannot be understood, or the user may not see its request.
 */
export async function canaryOf(
  etcd: Etcd,
  stored: StoredPointer,
  { permissions, signal }: ReadOptions & { readonly permissions: Permissions | undefined },
): Promise<Canary | "leftover" | "unknown"> {
  const { pointer } = stored;
  if ("problem" in pointer || mayHideKeys({ prefix: targetOf(pointer.id) }, permissions))
    return "unknown";
  try {
    const facts = await readRequest(etcd, pointer.id, { signal });
    return facts ? { ...stored, pointer, status: canaryStatusOf(pointer, facts) } : "leftover";
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return "unknown";
  }
}
