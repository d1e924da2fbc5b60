// The page's user, and the permissions of all users.
import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { isOpenEnd, keyAfter } from "../../../base/index.ts";
import { type Etcd, type Granted, isPermissionDenied, op } from "../../../client/index.ts";
import { contains, isOneKey, type KeyRange } from "../../../operations/history/index.ts";
import { escapeBytes, unescaped } from "../../../operations/values/index.ts";
import { type Context, prefixOf, rangeOf, type Scope } from "../context.ts";

export const signIn = (
  { etcd }: Context,
  { name, password }: { name: string; password: string },
): Promise<string> => etcd.auth.authenticate(name, password);

const rangeOfGrant = ({ key, rangeEnd }: Granted): KeyRange => ({
  from: key,
  to: rangeEnd.length === 0 ? keyAfter(key) : rangeEnd,
});

function labelOf(range: KeyRange): string {
  if (isOneKey(range)) return `key ${escapeBytes(range.from)}`;
  const prefix = prefixOf(range);
  if (prefix !== undefined)
    return prefix.length === 0 ? "all keys" : `prefix ${escapeBytes(prefix)}`;
  return `from ${escapeBytes(range.from)}${isOpenEnd(range.to) ? "" : ` to ${escapeBytes(range.to)}`}`;
}

function scopeOf(grant: Granted): Scope {
  const range = rangeOfGrant(grant);
  return { label: labelOf(range), from: escapeBytes(range.from), to: escapeBytes(range.to) };
}

async function userOf({ user, access: { login, tls } }: Context): Promise<string> {
  if (user || login.username || !tls?.cert) return user || login.username;
  return /^CN=(.*)$/m.exec(new X509Certificate(await readFile(tls.cert)).subject)?.[1] ?? "";
}

export async function mayReadEverything(etcd: Etcd): Promise<boolean> {
  // etcd checks the permissions of both branches, but reads nothing here.
  const everything = op.list(rangeOf({ scope: undefined }, { prefix: "" }), { serializable: true });
  try {
    await etcd.txn().else(everything).commit({ idempotent: true });
    return true;
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return false;
  }
}

/** `scopes` is empty for a user who may read every key. */
export async function identity(context: Context) {
  const { etcd, isReadOnly = false, auditLogs = [] } = context;
  const user = await userOf(context);
  if (await mayReadEverything(etcd))
    return { user, scopes: [] as Scope[], isReadOnly, showsAuthors: auditLogs.length > 0 };
  const roles = await etcd.auth.rolesOf(user).catch(() => []);
  const grants = (await Promise.all(roles.map((role) => etcd.auth.permissionsOf(role)))).flat();
  const scopes = grants.filter(({ access }) => access !== "write").map(scopeOf);
  return { user, scopes, isReadOnly, showsAuthors: false };
}

async function readAccounts({ auth }: Etcd) {
  const [users, roles, isEnabled] = await Promise.all([
    auth.users(),
    auth.roles(),
    auth.isEnabled(),
  ]);
  return {
    isEnabled,
    users: await Promise.all(
      users.map(async (name) => ({ name, roles: await auth.rolesOf(name) })),
    ),
    roles: await Promise.all(
      roles.map(async (name) => ({
        name,
        grants: name === "root" ? [] : await auth.permissionsOf(name),
      })),
    ),
  };
}

export async function accounts({ etcd }: Context) {
  const { roles, ...rest } = await readAccounts(etcd);
  const describe = (grant: Granted) => ({ ...scopeOf(grant), access: grant.access });
  return {
    ...rest,
    roles: roles.map(({ name, grants }) => ({ name, grants: grants.map(describe) })),
  };
}

/** The users who may read or write a key, each with the reasons. */
export async function whoMay({ etcd }: Context, { access, key }: { access: string; key: string }) {
  const { users, roles } = await readAccounts(etcd);
  const reasonsOf = (role: string): string[] => {
    if (role === "root") return ["role root (everything)"];
    return (roles.find(({ name }) => name === role)?.grants ?? [])
      .filter(
        (grant) => grant.access.includes(access) && contains(rangeOfGrant(grant), unescaped(key)),
      )
      .map((grant) => `role ${role} (${scopeOf(grant).label})`);
  };
  return users
    .map((user) => ({ name: user.name, reasons: user.roles.flatMap(reasonsOf) }))
    .filter(({ reasons }) => reasons.length > 0);
}
