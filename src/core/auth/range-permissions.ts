// What one user may read and write: the grants of all their roles together (auth/range_perm_cache.go).
import { compareBytes, isOpenEnd, keyAfter } from "../../base/index.ts";
import { type Permission, PermissionType, type Role } from "../proto/index.ts";
import { IntervalTree } from "./interval-tree.ts";
import { Intervals } from "./intervals.ts";

type Grant = readonly [begin: Uint8Array, end: Uint8Array | undefined];

/** Whether a permission may be granted on this range: one key, a non-empty range, or an open one. */
export const isValidPermissionRange = (key: Uint8Array, rangeEnd: Uint8Array): boolean =>
  key.length > 0 &&
  (rangeEnd.length === 0 || isOpenEnd(rangeEnd) || compareBytes(key, rangeEnd) < 0);

export class RangePermissions {
  readonly #read: Granted;
  readonly #write: Granted;

  constructor(roles: readonly Role[]) {
    const read: Grant[] = [];
    const write: Grant[] = [];
    for (const permission of roles.flatMap((role) => role.keyPermission)) {
      const grant = grantOf(permission);
      if (grant === undefined) continue;
      const { permType } = permission;
      if (permType === PermissionType.READ || permType === PermissionType.READWRITE) {
        read.push(grant);
      }
      if (permType === PermissionType.WRITE || permType === PermissionType.READWRITE) {
        write.push(grant);
      }
    }
    this.#read = new Granted(read);
    this.#write = new Granted(write);
  }

  mayRead(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return this.#read.contains(key, rangeEnd);
  }

  mayWrite(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return this.#write.contains(key, rangeEnd);
  }
}

/** etcd treats an empty key as greater than every key, so old grants with one permit nothing. */
function grantOf({ key, rangeEnd }: Permission): Grant | undefined {
  if (key.length === 0) return undefined;
  if (rangeEnd.length === 0) return [key, keyAfter(key)];
  return [key, isOpenEnd(rangeEnd) ? undefined : rangeEnd];
}

/** The grants of one kind. */
class Granted {
  readonly #grants: readonly Grant[];
  readonly #keys: Intervals;
  #tree: IntervalTree | undefined;

  constructor(grants: readonly Grant[]) {
    this.#grants = grants;
    this.#keys = new Intervals(grants);
  }

  contains(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    if (rangeEnd.length === 0) return this.#keys.hasKey(key);
    if (isOpenEnd(rangeEnd)) return this.#keys.covers(key, undefined);
    if (compareBytes(key, rangeEnd) < 0) return this.#keys.covers(key, rangeEnd);
    this.#tree ??= new IntervalTree(this.#grants);
    return this.#tree.permitsEmptyRange(key, rangeEnd);
  }
}
