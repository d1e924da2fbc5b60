// The canaries that are running, for the lists on which a forgotten one must be seen.
import {
  type Canary,
  canaryOf,
  readPointers,
  type StoredPointer,
} from "../../../configuration/canaries/index.ts";
import type { Permissions } from "../../../configuration/history/index.ts";
import { canariesPrefix, targetOf } from "../../../settings/index.ts";
import { escapeBytes, escapeText } from "../../../values/index.ts";
import type { Context } from "../context.ts";
import { grantedRanges, permissionsOf } from "../permissions.ts";

/** How many pointers are looked at. A group has one at most. */
export const pointersMax = 1000;

/** Returns one more than `pointersMax` if there are too many. */
export async function readGrantedPointers(
  { etcd, signal }: Context,
  permissions: Permissions | undefined,
): Promise<StoredPointer[]> {
  const pointers: StoredPointer[] = [];
  const ranges = grantedRanges(canariesPrefix, permissions);
  for await (const stored of readPointers(etcd, ranges, { signal }))
    if (pointers.push(stored) > pointersMax) break;
  return pointers;
}

export const summaryOf = ({ group, startedAt, pointer, status }: Canary) => ({
  group,
  startedAt,
  id: escapeBytes(pointer.id),
  target: escapeBytes(targetOf(pointer.id)),
  by: pointer.by ? escapeText(pointer.by) : undefined,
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
  const pointers = await readGrantedPointers(context, permissions);
  for (const stored of pointers.slice(0, pointersMax)) {
    const canary = await canaryOf(etcd, stored, { permissions, signal });
    if (typeof canary !== "string") items.push(summaryOf(canary));
  }
  return { items, isTruncated: pointers.length > pointersMax };
}
