// Who may read and write an environment, through made roles and through any other.
import { type Environment, requestsPrefix, statusesPrefixOf } from "../../settings/index.ts";
import { layerPrefixesOf, ownPrefixOf } from "../applications/index.ts";
import { covers, intersect, rangeOf, type RangeSet, unionOf } from "../ranges/index.ts";
import { rangeOfGrant } from "../permissions/index.ts";
import { type Accounts, grantsOf } from "./accounts.ts";
import { roleNameOf } from "./role-names.ts";

type Right = "read" | "write";
type User = Accounts["users"][number];

export interface Holder {
  readonly user: string;
  /** The roles that give the right. */
  readonly roles: readonly string[];
  /** The right covers only some of the keys. */
  readonly isPartial: boolean;
}

export interface PrefixAccess {
  readonly prefix: string;
  readonly holdsSecrets: boolean;
  readonly read: readonly Holder[];
  readonly write: readonly Holder[];
}

function rangesOf(accounts: Accounts, role: string, right: Right): RangeSet {
  if (role === "root") return [rangeOf({ prefix: "" })];
  // Old versions of etcd accepted a grant with an empty key, which permits nothing.
  const grants = (grantsOf(accounts, role) ?? []).filter(({ key }) => key.length > 0);
  return grants.filter(({ access }) => access.includes(right)).map(rangeOfGrant);
}

function holderOf(
  accounts: Accounts,
  user: User,
  { prefix, right }: { prefix: string; right: Right },
): Holder | undefined {
  const range = rangeOf({ prefix });
  const roles = user.roles.filter(
    (role) => intersect(rangesOf(accounts, role, right), range).length > 0,
  );
  if (roles.length === 0) return undefined;
  const ranges = unionOf(roles.flatMap((role) => rangesOf(accounts, role, right)));
  return { user: user.name, roles, isPartial: !covers(ranges, range) };
}

export const prefixHoldersOf = (
  accounts: Accounts,
  asked: { prefix: string; right: Right },
): Holder[] => accounts.users.flatMap((user) => holderOf(accounts, user, asked) ?? []);

/** Has an entry for each prefix of the environment, in the order in which a machine applies them. */
export function accessOf(accounts: Accounts, environment: Environment): PrefixAccess[] {
  return layerPrefixesOf(environment).map((prefix) => {
    const holders = (right: Right): Holder[] => prefixHoldersOf(accounts, { prefix, right });
    const holdsSecrets = prefix === environment.secrets;
    return { prefix, holdsSecrets, read: holders("read"), write: holders("write") };
  });
}

/**
 * The users as whom a machine could run. They read all of the environment, and either write its statuses, or
 * cannot request a change and are no viewers. A machine need not report, and a role that was made by hand may let it write.
 */
export function machineUsersOf(
  accounts: Accounts,
  application: string,
  environment: Environment,
): string[] {
  const statuses = statusesPrefixOf({ app: application, env: environment.name });
  const own = ownPrefixOf(environment);
  const isMachine = (user: User): boolean => {
    const may = (right: Right, prefix: string): boolean =>
      holderOf(accounts, user, { prefix, right })?.isPartial === false;
    const isViewer = user.roles.includes(
      roleNameOf({ kind: "viewer", application, environment: environment.name }),
    );
    const isPerson = isViewer || may("write", requestsPrefix + own);
    return (
      layerPrefixesOf(environment).every((prefix) => may("read", prefix)) &&
      (may("write", statuses) || !isPerson)
    );
  };
  return accounts.users.filter(isMachine).map(({ name }) => name);
}
