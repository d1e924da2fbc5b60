// The canaries that are running, for the lists on which a forgotten one must be seen.
import { encodeUtf8 } from "../../../base/index.ts";
import { type Canary, canaryOf, readPointers } from "../../../configuration/canaries/index.ts";
import { canariesPrefix, targetOf } from "../../../settings/index.ts";
import { escapeBytes } from "../../../values/index.ts";
import type { Context } from "../context.ts";
import { grantedRanges, permissionsOf } from "../permissions.ts";

/** How many pointers are looked at. A group has one at most. */
export const pointersMax = 1000;

export const summaryOf = ({ group, startedAt, pointer, status }: Canary) => ({
  group,
  startedAt,
  id: escapeBytes(pointer.id),
  target: escapeBytes(targetOf(pointer.id)),
  by: pointer.by ? escapeBytes(encodeUtf8(pointer.by)) : undefined,
  time: pointer.time,
  /** Why no machine gets the request at present. */
  whySuspended: status.kind === "active" ? undefined : status.reason,
});

export type CanarySummary = ReturnType<typeof summaryOf>;

/** The active and suspended canaries whose requests the user may see. */
export async function canaries(context: Context) {
  const { etcd, signal } = context;
  const permissions = await permissionsOf(context);
  const items: CanarySummary[] = [];
  let count = 0;
  for await (const stored of readPointers(etcd, grantedRanges(canariesPrefix, permissions), {
    signal,
  })) {
    if (++count > pointersMax) break;
    const canary = await canaryOf(etcd, stored, { permissions, signal });
    if (typeof canary !== "string") items.push(summaryOf(canary));
  }
  return { items, isTruncated: count > pointersMax };
}
