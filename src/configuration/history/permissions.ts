// The keys that a user may read and write, with all of their roles together. This only decides which requests
// are sent. etcd still checks each of them.
import { keyAfter } from "../../base/index.ts";
import {
  Code,
  type Etcd,
  EtcdError,
  type Permission,
  isPermissionDenied,
  type Target,
} from "../../client/index.ts";
import { covers, intersect, type RangeSet, unionOf } from "./range-sets.ts";
import { contains, type KeyRange, rangeOf } from "./ranges.ts";

export interface Permissions {
  readonly readable: RangeSet;
  readonly writable: RangeSet;
}

export const allKeys: Target = { prefix: "" };

export const rangeOfGrant = ({ key, rangeEnd }: Permission): KeyRange => ({
  from: key,
  to: rangeEnd.length === 0 ? keyAfter(key) : rangeEnd,
});

/** Returns undefined if authentication is off, or the user has no name. */
export async function readGrants(
  { auth }: Etcd,
  user: string,
): Promise<{ isRoot: boolean; grants: Permission[] } | undefined> {
  if (user === "") return undefined;
  // Before 3.7, etcd tells only root whether authentication is on.
  const isEnabled = await auth.isEnabled().catch((error: unknown) => {
    if (!isPermissionDenied(error)) throw error;
    return true;
  });
  if (!isEnabled) return undefined;
  const roles = await auth.rolesOf(user);
  if (roles.includes("root")) return { isRoot: true, grants: [] };
  const grants = await Promise.all(roles.map((role) => auth.permissionsOf(role)));
  return { isRoot: false, grants: grants.flat() };
}

/** The server has no such request, or knows the connection under another name, as it may behind a proxy. */
const unreadableRoleCodes: ReadonlySet<number> = new Set([
  Code.Unimplemented,
  Code.PermissionDenied,
  Code.FailedPrecondition,
]);

/**
 * Returns undefined if the user has no limits, or the server does not reveal them. No request is narrowed
 * then, so one that goes beyond the user's roles fails.
 */
export async function readPermissions(etcd: Etcd, user: string): Promise<Permissions | undefined> {
  const roles = await readGrants(etcd, user).catch((error: unknown) => {
    if (!(error instanceof EtcdError && unreadableRoleCodes.has(error.code))) throw error;
  });
  if (roles === undefined || roles.isRoot) return undefined;
  // Old versions of etcd accepted a grant with an empty key, which permits nothing.
  const grants = roles.grants.filter(({ key }) => key.length > 0);
  return {
    readable: unionOf(grants.filter(({ access }) => access !== "write").map(rangeOfGrant)),
    writable: unionOf(grants.filter(({ access }) => access !== "read").map(rangeOfGrant)),
  };
}

/** If no part is readable, this returns the whole target, so that reading it fails instead of finding nothing. */
export function readableParts(target: Target, permissions: Permissions | undefined): RangeSet {
  const range = rangeOf(target);
  const parts = intersect(permissions?.readable ?? [], range);
  return parts.length > 0 ? parts : [range];
}

export const mayHideKeys = (target: Target, permissions: Permissions | undefined): boolean =>
  permissions !== undefined && !covers(permissions.readable, rangeOf(target));

export function unwritable<Item extends { readonly key: Uint8Array }>(
  items: readonly Item[],
  permissions: Permissions | undefined,
): Item[] {
  if (permissions === undefined) return [];
  return items.filter(({ key }) => !permissions.writable.some((range) => contains(range, key)));
}
