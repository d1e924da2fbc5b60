// Changes to users, roles and permissions.
import type { Access, Target } from "../../../client/index.ts";
import { isOneKey, type KeyRange } from "../../../configuration/history/index.ts";
import { shownValuesText, targetShownBy } from "../../../configuration/requests/index.ts";
import { unescaped } from "../../../values/index.ts";
import { type Context, rangeOf } from "../context.ts";
import { rangeForms } from "../recipes.ts";
import type { Plan } from "./plan.ts";

type Named<Names extends string> = Readonly<Record<Names, string>>;

const code = (text: string): string => JSON.stringify(text);
const targetOf = (range: KeyRange): Target => (isOneKey(range) ? range.from : range);

function prefixWarnings(prefix: string, access: Access): string[] {
  if (prefix === "") return ["An empty prefix covers all keys."];
  const shown = targetShownBy(unescaped(prefix));
  if (shown === undefined || access === "write") return [];
  return [`This grant ${shownValuesText(shown)}. Give it only to readers of those keys.`];
}

export const accessActions = {
  addUser: ({ etcd }: Context, { user, password }: Named<"user" | "password">): Plan => ({
    recipe: {
      etcdctl: ["user", "add", "--", user],
      gateway: ["auth/user/add", { name: user, password: "PASSWORD" }],
      typescript: `await etcd.auth.addUser(${code(user)}, password);`,
    },
    run: () => etcd.auth.addUser(user, password),
  }),
  changePassword: ({ etcd }: Context, { user, password }: Named<"user" | "password">): Plan => ({
    recipe: {
      etcdctl: ["user", "passwd", "--", user],
      gateway: ["auth/user/changepw", { name: user, password: "PASSWORD" }],
      typescript: `await etcd.auth.changePassword(${code(user)}, password);`,
    },
    run: () => etcd.auth.changePassword(user, password),
  }),
  deleteUser: ({ etcd }: Context, { user }: Named<"user">): Plan => ({
    recipe: {
      etcdctl: ["user", "delete", "--", user],
      gateway: ["auth/user/delete", { name: user }],
      typescript: `await etcd.auth.deleteUser(${code(user)});`,
    },
    run: () => etcd.auth.deleteUser(user),
  }),
  grantRole: ({ etcd }: Context, { user, role }: Named<"user" | "role">): Plan => ({
    recipe: {
      etcdctl: ["user", "grant-role", "--", user, role],
      gateway: ["auth/user/grant", { user, role }],
      typescript: `await etcd.auth.grantRole(${code(user)}, ${code(role)});`,
    },
    run: () => etcd.auth.grantRole(user, role),
  }),
  revokeRole: ({ etcd }: Context, { user, role }: Named<"user" | "role">): Plan => ({
    recipe: {
      etcdctl: ["user", "revoke-role", "--", user, role],
      gateway: ["auth/user/revoke", { name: user, role }],
      typescript: `await etcd.auth.revokeRole(${code(user)}, ${code(role)});`,
    },
    run: () => etcd.auth.revokeRole(user, role),
  }),
  addRole: ({ etcd }: Context, { role }: Named<"role">): Plan => ({
    recipe: {
      etcdctl: ["role", "add", "--", role],
      gateway: ["auth/role/add", { name: role }],
      typescript: `await etcd.auth.addRole(${code(role)});`,
    },
    run: () => etcd.auth.addRole(role),
  }),
  deleteRole: ({ etcd }: Context, { role }: Named<"role">): Plan => ({
    recipe: {
      etcdctl: ["role", "delete", "--", role],
      gateway: ["auth/role/delete", { role }],
      typescript: `await etcd.auth.deleteRole(${code(role)});`,
    },
    run: () => etcd.auth.deleteRole(role),
  }),
  allow(
    { etcd }: Context,
    { role, access, covers, key }: Named<"role" | "covers" | "key"> & { access: Access },
  ): Plan {
    const range = rangeOf(covers === "prefix" ? { prefix: key } : { key });
    const forms = rangeForms(range, role, access);
    return {
      warnings: covers === "prefix" ? prefixWarnings(key, access) : [],
      recipe: {
        etcdctl: ["role", "grant-permission", ...forms.words],
        gateway: [
          "auth/role/grant",
          { name: role, perm: { permType: access.toUpperCase(), ...forms.body } },
        ],
        typescript: `await etcd.auth.allow(${code(role)}, ${code(access)}, ${forms.code});`,
      },
      run: () => etcd.auth.allow(role, access, targetOf(range)),
    };
  },
  disallow({ etcd }: Context, { role, from, to }: Named<"role" | "from" | "to">): Plan {
    const range = { from: unescaped(from), to: unescaped(to) };
    const forms = rangeForms(range, role);
    return {
      recipe: {
        etcdctl: ["role", "revoke-permission", ...forms.words],
        gateway: ["auth/role/revoke", { role, ...forms.body }],
        typescript: `await etcd.auth.disallow(${code(role)}, ${forms.code});`,
      },
      run: () => etcd.auth.disallow(role, targetOf(range)),
    };
  },
  switchAuth: ({ etcd, sharing }: Context, { to }: { to: "enable" | "disable" }): Plan => ({
    warnings: [
      to === "enable"
        ? "Clients without credentials will stop working. A root user with the root role must exist."
        : "Anyone who can reach the cluster will be able to read and write every key.",
      ...(sharing === undefined
        ? []
        : ["This console will then stop working for everyone, including you."]),
    ],
    recipe: {
      etcdctl: ["auth", to],
      gateway: [`auth/${to}`, {}],
      typescript: `await etcd.auth.${to}();`,
    },
    run: () => (to === "enable" ? etcd.auth.enable() : etcd.auth.disable()),
  }),
};
