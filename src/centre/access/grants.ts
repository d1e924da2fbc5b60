// Computes the grants of a made role from the definitions. Nothing else decides what such a role may do.
import { escapeForTerminal } from "../../base/index.ts";
import {
  applicationsPrefix,
  canariesPrefixOf,
  decisionsPrefix,
  type Definition,
  type Environment,
  ownPrefix,
  prefixesOverlap,
  reportsPrefix,
  requestsPrefix,
  statusesPrefixOf,
} from "../../settings/index.ts";
import {
  isOfSecrets,
  layerPrefixesOf,
  ownPrefixOf,
  schemaPrefixOf,
} from "../applications/index.ts";
import type { EnvironmentRole, MadeRole } from "./role-names.ts";

export interface Declared {
  readonly name: string;
  readonly definition: Definition;
}

export interface Grant {
  readonly access: "read" | "readwrite";
  readonly prefix: string;
  /** What the keys are, for the person who confirms the grant. */
  readonly purpose: string;
}

export type WantedRole =
  | { readonly state: "wanted"; readonly grants: readonly Grant[] }
  /** No definition has its environment or prefix. */
  | { readonly state: "obsolete" }
  /** Its grants would reach further than its name says. */
  | { readonly state: "refused"; readonly reason: string };

/** One prefix as one environment uses it. */
interface Use {
  readonly application: string;
  readonly environment: Environment;
  readonly prefix: string;
}

const usesOf = (applications: readonly Declared[], prefix: string): Use[] =>
  applications.flatMap(({ name, definition }) =>
    definition.environments.flatMap((environment) =>
      layerPrefixesOf(environment)
        .filter((key) => prefixesOverlap(key, prefix))
        .map((key) => ({ application: name, environment, prefix: key })),
    ),
  );

const labelsOf = (uses: readonly Use[]): string =>
  [...new Set(uses.map((use) => `${use.application}/${use.environment.name}`))].join(", ");

/** An environment's last prefix and its secrets are its own, unless another environment reads a part of them. */
export function isShared(
  applications: readonly Declared[],
  environment: Environment,
  prefix: string,
): boolean {
  if (prefix !== ownPrefixOf(environment) && prefix !== environment.secrets) return true;
  return usesOf(applications, prefix).some((use) => use.environment !== environment);
}

/** The prefixes of an application that only a shared role writes. */
export const sharedPrefixesOf = (
  applications: readonly Declared[],
  { environments }: Definition,
): string[] => [
  ...new Set(
    environments.flatMap((environment) =>
      layerPrefixesOf(environment).filter((prefix) => isShared(applications, environment, prefix)),
    ),
  ),
];

/** Where the machines of an environment keep their locks, elections and registrations. */
const runPrefixOf = (application: string, environment: string): string =>
  `run/${application}/${environment}/`;

/** Two environments may name the same prefix for their secrets. Any other overlap with secrets leaks them. */
function whyRefused(
  applications: readonly Declared[],
  { prefix, holdsSecrets }: { prefix: string; holdsSecrets: boolean },
): string | undefined {
  const subject = `the prefix ${escapeForTerminal(prefix)}`;
  if (prefixesOverlap(prefix, ownPrefix)) return `${subject} covers Quorate's own keys`;
  const leaked = usesOf(applications, prefix).filter(
    (use) => isOfSecrets(use) && !(holdsSecrets && use.prefix === prefix),
  );
  return leaked.length > 0 ? `${subject} overlaps the secrets of ${labelsOf(leaked)}` : undefined;
}

const read = (prefix: string, purpose: string): Grant => ({ access: "read", prefix, purpose });
const readwrite = (prefix: string, purpose: string): Grant => ({
  access: "readwrite",
  prefix,
  purpose,
});

export const definitionGrantOf = (application: string): Grant =>
  read(`${applicationsPrefix}${application}/`, `the definition and schemas of ${application}`);

/** Machines that were started with plain prefixes report outside their environment's folder. */
const statusesGrant = read(reportsPrefix, "the statuses of machines");

function sourceGrants(
  applications: readonly Declared[],
  { kind }: EnvironmentRole,
  environment: Environment,
): Grant[] {
  const readsSecrets = kind === "releaser" || kind === "machine";
  const prefixes = readsSecrets ? layerPrefixesOf(environment) : environment.prefixes;
  return prefixes.map((prefix) => {
    const what = prefix === environment.secrets ? "secrets" : "settings";
    const purpose = `the ${what} of ${labelsOf(usesOf(applications, prefix))}`;
    const writes = kind === "releaser" && !isShared(applications, environment, prefix);
    return writes ? readwrite(prefix, purpose) : read(prefix, purpose);
  });
}

function recordGrants(
  applications: readonly Declared[],
  { kind, application }: EnvironmentRole,
  environment: Environment,
): Grant[] {
  const folder = { app: application, env: environment.name };
  const canaries = canariesPrefixOf(folder);
  if (kind === "machine") {
    const run = runPrefixOf(application, environment.name);
    const isRunFree = usesOf(applications, run).length === 0;
    return [
      ...environment.prefixes.map((prefix) => read(requestsPrefix + prefix, "requests")),
      read(canaries, "canaries"),
      readwrite(statusesPrefixOf(folder), "the statuses of its machines"),
      ...(isRunFree ? [readwrite(run, "locks and elections")] : []),
    ];
  }
  const decides = (prefix: string): boolean =>
    kind === "releaser" && !isShared(applications, environment, prefix);
  const ofPeople = environment.prefixes.flatMap((prefix) => [
    (kind === "viewer" ? read : readwrite)(requestsPrefix + prefix, "requests"),
    (decides(prefix) ? readwrite : read)(decisionsPrefix + prefix, "decisions"),
  ]);
  if (kind !== "releaser") return [...ofPeople, read(canaries, "canaries"), statusesGrant];
  return [
    ...ofPeople,
    readwrite(canaries, "canaries"),
    statusesGrant,
    readwrite(statusesPrefixOf(folder), "retrying a change, and forgetting a machine"),
    readwrite(schemaPrefixOf(application, environment.name), "the environment's schema"),
  ];
}

function environmentRoleOf(applications: readonly Declared[], role: EnvironmentRole): WantedRole {
  const environment = applications
    .find(({ name }) => name === role.application)
    ?.definition.environments.find(({ name }) => name === role.environment);
  if (environment === undefined) return { state: "obsolete" };
  const sources = sourceGrants(applications, role, environment);
  for (const { prefix } of sources) {
    const holdsSecrets = prefix === environment.secrets;
    const reason = whyRefused(applications, { prefix, holdsSecrets });
    if (reason !== undefined) return { state: "refused", reason };
  }
  const records = recordGrants(applications, role, environment);
  // A review can consider another reader of the environment's own keys only if its definition is readable.
  const readers = role.kind === "machine" ? [] : usesOf(applications, ownPrefixOf(environment));
  const names = new Set([role.application, ...readers.map(({ application }) => application)]);
  return {
    state: "wanted",
    grants: [...sources, ...[...names].map(definitionGrantOf), ...records],
  };
}

const canariesOf = ({ application, environment }: Use): string =>
  canariesPrefixOf({ app: application, env: environment.name });

function sharedRoleOf(applications: readonly Declared[], prefix: string): WantedRole {
  const reached = usesOf(applications, prefix);
  const own = reached.filter((use) => use.prefix === prefix);
  if (own.length === 0) return { state: "obsolete" };
  const holdsSecrets = own.every(isOfSecrets);
  const reason = whyRefused(applications, { prefix, holdsSecrets });
  if (reason !== undefined) return { state: "refused", reason };
  const grants = [
    readwrite(prefix, `the ${holdsSecrets ? "secrets" : "settings"} of ${labelsOf(reached)}`),
    ...[...new Set(reached.map(({ application }) => application))].map(definitionGrantOf),
    readwrite(requestsPrefix + prefix, "requests"),
    readwrite(decisionsPrefix + prefix, "decisions"),
    // Its approval reaches every environment, so it must learn of a canary that has failed in any of them.
    ...[...new Set(reached.map(canariesOf))].map((canaries) => read(canaries, "canaries")),
    statusesGrant,
  ];
  return { state: "wanted", grants };
}

/** `applications` must be all of the cluster's, because another one may share a prefix or keep secrets in it. */
export const wantedRoleOf = (applications: readonly Declared[], role: MadeRole): WantedRole =>
  role.kind === "shared"
    ? sharedRoleOf(applications, role.prefix)
    : environmentRoleOf(applications, role);
