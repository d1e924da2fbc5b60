// Who has access to one application.
import type { Etcd } from "../../client/index.ts";
import { declaredApplicationOf, readApplications } from "../applications/index.ts";
import { readUnlistedSecrets, unrotatedSecrets } from "../secrets/index.ts";
import { escapeBytes } from "../values/index.ts";
import { holdersOf, readAccountsIfRoot } from "./accounts.ts";
import type { RoleChoice } from "./choice.ts";
import { sharedPrefixesOf } from "./grants.ts";
import { differingRoles, scopeOf } from "./plan.ts";
import { environmentRoleKinds, type MadeRole, madeRoleOf, roleNameOf } from "./role-names.ts";
import { readAccessState } from "./state.ts";
import { accessOf, type PrefixAccess } from "./who-may.ts";

export interface RoleHolders {
  readonly kind: RoleChoice["kind"];
  readonly holders: readonly string[];
}

export interface AccessOverview {
  readonly isEnabled: boolean;
  readonly users: readonly string[];
  readonly environments: readonly {
    readonly name: string;
    readonly roles: readonly RoleHolders[];
    readonly prefixes: readonly PrefixAccess[];
    /** Secrets whose value is still in the history of the settings, which developers may read. */
    readonly unrotatedSecrets: readonly string[];
  }[];
  readonly shared: readonly (RoleHolders & { readonly prefix: string })[];
  /** The made roles whose grants are not those that the definition asks for. */
  readonly differing: readonly string[];
}

/** @throws OperationError if the user is not root, or there is no such application. */
export async function readAccessOverview(etcd: Etcd, application: string): Promise<AccessOverview> {
  const state = await readAccessState(etcd);
  const { accounts } = state;
  const { definition } = declaredApplicationOf(state, application);
  const holding = (role: MadeRole): RoleHolders => ({
    kind: role.kind,
    holders: holdersOf(accounts, roleNameOf(role)),
  });
  const unrotated = await Promise.all(
    definition.environments.map((each) => unrotatedSecrets(etcd, each)),
  );
  return {
    isEnabled: accounts.isEnabled,
    users: accounts.users.map(({ name }) => name),
    environments: definition.environments.map((each, at) => ({
      name: each.name,
      roles: environmentRoleKinds.map((kind) =>
        holding({ kind, application, environment: each.name }),
      ),
      prefixes: accessOf(accounts, each),
      unrotatedSecrets: unrotated[at]!.map(({ key }) => escapeBytes(key)),
    })),
    shared: sharedPrefixesOf(state.applications, definition).map((prefix) => ({
      ...holding({ kind: "shared", prefix }),
      prefix,
    })),
    differing: differingRoles(state, scopeOf(application, definition)).map(({ role }) => role),
  };
}

/** For the doctor: the made roles that differ from their definitions, and the keys of unlisted secrets. */
export async function readDifferingRoles(
  etcd: Etcd,
): Promise<Record<"roles" | "unlisted", readonly string[]> | "none made" | "not root"> {
  const accounts = await readAccountsIfRoot(etcd);
  if (accounts === undefined) return "not root";
  if (!accounts.roles.some(({ name }) => madeRoleOf(name) !== undefined)) return "none made";
  const known = await readApplications(etcd);
  const unlisted = await readUnlistedSecrets(etcd, known.applications);
  return {
    roles: differingRoles({ accounts, ...known }).map(({ role }) => role),
    unlisted: unlisted.flatMap(({ environment, names }) =>
      names.map((name) => environment.secrets + name),
    ),
  };
}
