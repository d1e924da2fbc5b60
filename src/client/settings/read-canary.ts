// Reads the canary of a group, at the revision at which a machine has read its keys.
import { escapeBytes } from "../../io/text/index.ts";
import {
  canaryKeyOf,
  type CanaryPointer,
  type CanaryStatus,
  canaryStatusOf,
  parsePointer,
  parseRequest,
  requestKeyOf,
  targetOf,
  whyInvalid,
} from "../../settings/index.ts";
import type { Kv } from "../kv.ts";
import { isPermissionDenied, op } from "./client.ts";

export type FoundCanary =
  | { readonly kind: "none"; readonly pointer?: undefined }
  | { readonly kind: "denied" | "invalid"; readonly reason: string; readonly pointer?: undefined }
  | { readonly kind: "denied"; readonly reason: string; readonly pointer: CanaryPointer }
  | (CanaryStatus & { readonly pointer: CanaryPointer });

interface ReadOptions {
  readonly revision: number;
  readonly signal: AbortSignal;
}

/** Returns undefined if the pointer is a leftover, because its request was decided or withdrawn. */
async function readStatus(
  etcd: Kv,
  pointer: CanaryPointer,
  { revision, signal }: ReadOptions,
): Promise<CanaryStatus | undefined> {
  // A request shows values from all of its target, so only a reader of that target takes part. etcd checks
  // the permissions of both branches, but reads nothing in the second.
  const { results } = await etcd
    .txn()
    .then(op.list(requestKeyOf(pointer.id), { revision }))
    .else(op.list({ prefix: targetOf(pointer.id) }))
    .commit({ signal, idempotent: true });
  const stored = results[0]?.[0];
  if (stored === undefined) return undefined;
  const request = parseRequest(stored.bytes);
  const facts = { revision: stored.modRevision, request, current: [] };
  if ("problem" in request || whyInvalid(pointer.id, request) !== undefined)
    return canaryStatusOf(pointer, facts);
  const reads = request.changes.map(({ key }) => op.list(key, { revision, keysOnly: true }));
  const keys = await etcd
    .txn()
    .then(...reads)
    .commit({ signal });
  return canaryStatusOf(pointer, { ...facts, current: keys.results.map(([pair]) => pair) });
}

/** @throws the client's error, unless that is a missing permission. */
export async function readCanary(
  etcd: Kv,
  group: string,
  options: ReadOptions,
): Promise<FoundCanary> {
  const key = canaryKeyOf(group);
  let pointer: CanaryPointer | undefined;
  try {
    const stored = await etcd.get(key, options);
    if (stored === undefined) return { kind: "none" };
    const parsed = parsePointer(stored.bytes);
    if ("problem" in parsed)
      return { kind: "invalid", reason: `${escapeBytes(key)} is not valid: ${parsed.problem}` };
    pointer = parsed;
    const status = await readStatus(etcd, pointer, options);
    return status === undefined ? { kind: "none" } : { ...status, pointer };
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    const denied = "your roles do not allow you to read";
    if (pointer === undefined) return { kind: "denied", reason: `${denied} ${escapeBytes(key)}` };
    const reason = `${denied} the request ${escapeBytes(pointer.id)}, or all of its target`;
    return { kind: "denied", reason, pointer };
  }
}
