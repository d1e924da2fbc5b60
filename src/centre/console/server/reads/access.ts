// The page's user, and the permissions of all users.
import * as v from "valibot";
import { nameOfUser } from "../../../../connection/index.ts";
import * as operations from "../../../operations/index.ts";
import { type Grant, isOneKey, mayReadEverything } from "../../../operations/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { accessActions } from "../actions/access.ts";
import { applicationRoleActions } from "../actions/application-roles.ts";
import { clusterActions } from "../actions/cluster.ts";
import { arg, checked, nameShape } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import { type Context, prefixOf, rangeOf, type Scope, type Selection } from "../context.ts";
import { credentialsShape } from "../login/logins.ts";
import { labelOf, userOf } from "../permissions.ts";
import { cachedForPolls } from "../role-cache.ts";

const grantsOfUser = cachedForPolls(operations.readOwnGrants);

/** The gate has signed the user in. The page gets the login's secret unless that is in a cookie. */
export const signIn = checked(credentialsShape, async ({ login, sharing }) =>
  sharing === undefined ? login!.id : "",
);

export const signOut = async ({ login }: Context): Promise<void> => login?.end();

function scopeOf({ range }: Grant): Scope {
  return { label: labelOf(range), from: escapeBytes(range.from), to: escapeBytes(range.to) };
}

/**
 * etcd serves `/metrics` without authentication, although they describe all keys. So a shared
 * console uses them only for users who may read every key. On loopback, they must explain a cluster
 * that cannot check permissions.
 */
export const maySeeMetrics = async ({ etcd, sharing }: Context): Promise<boolean> =>
  sharing === undefined || mayReadEverything(etcd);

export async function checkMaySeeMetrics(context: Context): Promise<void> {
  if (!(await maySeeMetrics(context)))
    throw new Error("You need permission to read all keys to see the members' metrics.");
}

/** What a user may change. The page offers no more than that, but etcd has the final say. */
export interface Rights {
  readonly isRoot: boolean;
  readonly writable: readonly Selection[];
  /** The actions that need the root role, if the user lacks it. */
  readonly deniedActions: readonly string[];
}

/** A range that is neither a key nor a prefix counts as the prefix that all its keys share. */
function selectionOf({ range }: Grant): Selection {
  if (isOneKey(range)) return { key: escapeBytes(range.from) };
  const differsAt = range.from.findIndex((byte, at) => byte !== range.to[at]);
  const shared = differsAt < 0 ? range.from : range.from.subarray(0, differsAt);
  return { prefix: escapeBytes(prefixOf(range) ?? shared) };
}

/** `scopes` is empty for a user who may read every key. */
export async function identity(context: Context) {
  const { etcd, isReadOnly = false, auditLogs = [] } = context;
  const user = await userOf(context);
  const readsEverything = await mayReadEverything(etcd);
  // Reading roles needs a quorum, and the page must open without one.
  const roles = await grantsOfUser(context, user).catch(() => undefined);
  const grants = roles?.kind === "granted" ? roles.grants : [];
  const grantsBut = (other: string) => grants.filter(({ access }) => access !== other);
  let rights: Rights | undefined;
  if (roles?.kind === "root")
    rights = { isRoot: true, deniedActions: [], writable: [{ prefix: "" }] };
  if (roles?.kind === "granted")
    rights = {
      isRoot: false,
      deniedActions: Object.keys({
        ...accessActions,
        ...applicationRoleActions,
        ...clusterActions,
      }),
      writable: grantsBut("read").map(selectionOf),
    };
  const readable = readsEverything
    ? [rangeOf({ prefix: "" })]
    : grantsBut("write").map(({ range }) => range);
  const hasApplications = await operations.seesApplications(centreOf(context), readable);
  return {
    user: nameOfUser(user),
    ...(hasApplications && { hasApplications }),
    scopes: readsEverything ? [] : grantsBut("write").map(scopeOf),
    isReadOnly,
    showsAuthors: readsEverything && auditLogs.length > 0,
    rights,
    areRolesUnknown: roles === undefined || undefined,
    readsEverything,
    isSignedIn: context.login !== undefined,
  };
}

/** The accounts are the same for everybody who may read them. */
const anyUser = { kind: "unknown" } as const;
const cachedAccounts = cachedForPolls(operations.readAccounts);

export async function accounts(context: Context) {
  // Turning authentication on does not change the revision by which the roles are cached.
  const isEnabled = await context.etcd.auth.isEnabled();
  const { users, roles } = await cachedAccounts(context, anyUser);
  const describe = (grant: Grant) => ({ ...scopeOf(grant), access: grant.access });
  return {
    isEnabled,
    users,
    roles: roles.map(({ name, grants }) => ({ name, grants: grants.map(describe) })),
  };
}

const whoMayShape = v.object({ access: v.picklist(["read", "write"]), key: arg.text });

/** The users who may read or write a key, each with the reasons. */
export const whoMay = checked(whoMayShape, async (context, { access, key }) => {
  const holders = operations.whoMay(await cachedAccounts(context, anyUser), access, unescaped(key));
  return holders.map(({ name, reasons }) => ({
    name,
    reasons: reasons.map(
      ({ role, range }) => `role ${role} (${range ? labelOf(range) : "everything"})`,
    ),
  }));
});

export const applicationAccess = checked(nameShape, (context, { name }) =>
  operations.readAccess(centreOf(context), name),
);
