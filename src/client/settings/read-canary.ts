// Reads the canary of a slot, at the revision at which a machine has read its keys.
import { id64Hex } from "../../base/index.ts";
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
import type { Pair } from "../pair.ts";
import { isPermissionDenied, op, type ReportClient } from "./client.ts";

/** etcd's default limit of operations. */
const readsPerTxn = 128;

export type FoundCanary =
  | { readonly kind: "none"; readonly pointer?: undefined }
  | { readonly kind: "denied" | "invalid"; readonly reason: string; readonly pointer?: undefined }
  | { readonly kind: "denied"; readonly reason: string; readonly pointer: CanaryPointer }
  | (CanaryStatus & { readonly pointer: CanaryPointer });

export interface CanaryReadOptions {
  readonly revision?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** A pointer for which this is false counts as none. */
  readonly isWanted?: (pointer: CanaryPointer) => boolean;
}

/** Returns undefined if the pointer is a leftover, because its request was decided or withdrawn. */
async function readStatus(
  etcd: ReportClient,
  pointer: CanaryPointer,
  { revision, signal }: CanaryReadOptions,
): Promise<CanaryStatus | undefined> {
  // A request shows values from all of its target, so only a reader of that target takes part. etcd checks
  // the permissions of both branches, but reads nothing in the second.
  const { results, revision: now } = await etcd
    .txn()
    .then(op.list(requestKeyOf(pointer.id), { revision }))
    .else(op.list({ prefix: targetOf(pointer.id) }))
    .commit({ signal, idempotent: true });
  const stored = results[0]?.[0];
  if (stored === undefined) return undefined;
  const request = parseRequest(stored.bytes);
  const cluster = pointer.cluster && id64Hex(await etcd.cluster.id({ signal }));
  const facts = { cluster, revision: stored.modRevision, request, current: [] };
  if ("problem" in request || whyInvalid(pointer.id, request) !== undefined)
    return canaryStatusOf(pointer, facts);
  const current: (Pair | undefined)[] = [];
  for (let at = 0; at < request.changes.length; at += readsPerTxn) {
    // A read of only the keys would lack their leases.
    const reads = request.changes
      .slice(at, at + readsPerTxn)
      .map(({ key }) => op.list(key, { revision: revision ?? now }));
    const keys = await etcd
      .txn()
      .then(...reads)
      .commit({ signal });
    current.push(...keys.results.map(([pair]) => pair));
  }
  return canaryStatusOf(pointer, { ...facts, current });
}

/** @throws the client's error, unless that is a missing permission. */
export async function readCanary(
  etcd: ReportClient,
  slot: string,
  options: CanaryReadOptions,
): Promise<FoundCanary> {
  const key = canaryKeyOf(slot);
  let pointer: CanaryPointer | undefined;
  try {
    const stored = await etcd.get(key, { revision: options.revision, signal: options.signal });
    if (stored === undefined) return { kind: "none" };
    const parsed = parsePointer(stored.bytes);
    if ("problem" in parsed)
      return { kind: "invalid", reason: `${escapeBytes(key)} is not valid: ${parsed.problem}` };
    if (options.isWanted?.(parsed) === false) return { kind: "none" };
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
