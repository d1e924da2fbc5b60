// What a scenario has observed so far, and how the manual says that prefixes combine. Nothing here predicts
// a verdict, and nothing is imported from the product.
import {
  definitionKey,
  type Format,
  type Operation,
  ownPrefix,
  type Role,
  secretsPrefix,
  sharedPrefix,
  type User,
  type Value,
} from "./steps.ts";

/**
 * The settings, secrets and schemas by their keys, and the definition as the list of its environments.
 * A type is part of a value, so there are no marks.
 */
export type Keys = ReadonlyMap<string, Value>;

export interface Commit {
  readonly revision: number;
  readonly before: Keys;
  readonly keys: readonly string[];
}

export interface OpenRequest {
  readonly id: string;
  readonly revision: number;
  readonly env: string;
  /** The operation that has made it. */
  readonly made: Operation;
}

export interface State {
  keys: Keys;
  roles: ReadonlySet<string>;
  requests: OpenRequest[];
  readonly commits: Commit[];
  readonly machines: { readonly env: string; readonly format: Format }[];
  /** The request whose canary was started last in each environment, with what it would write. */
  readonly canaries: Map<string, { readonly request: OpenRequest; readonly writes: string }>;
  /** The writes that a machine has refused in a canary, since the last change of any setting. */
  readonly failed: Set<string>;
  /** Every `env setting=value` that a file of `apply` has given. */
  readonly applied: Set<string>;
  /** The file that has made an environment equal to itself, if nothing has happened there since. */
  readonly undisturbed: Map<string, string>;
  compactedAt: number;
}

/** What an operation refers to in the past. */
export interface Subject {
  readonly request?: OpenRequest;
  readonly revision?: number;
  readonly machine?: string | undefined;
}

export const roleOf = (user: User, env: string, role: Role): string => `${user} ${env} ${role}`;

export const environmentsOf = (keys: Keys): string[] =>
  JSON.parse(keys.get(definitionKey) ?? "[]") as string[];

/** Splits the key of a setting or secret. Any other key has no prefix. */
export function partsOf(key: string): { prefix: string; env: string | undefined; name: string } {
  const [, prefix = "", env, name = key] = /^((?:secrets\/)?shop\/([^/]+)\/)(.*)$/.exec(key) ?? [];
  return { prefix, env: prefix === sharedPrefix ? undefined : env, name };
}

export const looksSecret = (name: string): boolean => /(password|token)$/.test(name);
export const isBlank = (value: Value): boolean => value === '""' || value === "null";

export const secretsIn = (value: Value): string[] => value.match(/hush-[\w-]+-x/g) ?? [];

export const isSecretKey = (key: string): boolean => key.startsWith("secrets/");

/** `db.host` and `db/host` are spellings of one setting. */
export const settingOf = (name: string): string => name.replaceAll(".", "/");

/** All spellings and both forms of a list are one name. */
export const nameOf = (name: string): string => settingOf(name).replace("[]", "");

export const namesIn = (keys: Keys, prefix: string): string[] =>
  [...keys.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));

const changedAt = (state: State, key: string): number =>
  state.commits.findLast(({ keys }) => keys.includes(key))?.revision ?? 0;

export function hasRole(state: State, user: User, env: string, ...roles: Role[]): boolean {
  return user === "root" || roles.some((role) => state.roles.has(roleOf(user, env, role)));
}

export function mayRead(state: State, user: User, key: string): boolean {
  if (user === "root") return true;
  const { env } = partsOf(key);
  const reads = (each: string): boolean =>
    hasRole(state, user, each, "viewer", "developer", "releaser", "machine");
  if (env === undefined) return user === "sharer" || environmentsOf(state.keys).some(reads);
  return isSecretKey(key) ? hasRole(state, user, env, "releaser", "machine") : reads(env);
}

const prefixesOf = (env: string): string[] => [sharedPrefix, ownPrefix(env), secretsPrefix(env)];

/** The keys whose values an environment's machines get: for each setting, those of the last prefix. */
function effectiveKeys(keys: Keys, env: string): Map<string, string[]> {
  const result = new Map<string, string[]>();
  for (const prefix of prefixesOf(env)) {
    for (const [setting, names] of Map.groupBy(namesIn(keys, prefix), nameOf)) {
      // Operations take the last of a name's spellings, and warn that machines refuse them.
      result.set(setting, names.map((name) => prefix + name).toReversed());
    }
  }
  return result;
}

/** What an environment's machines get, as sorted lines of `setting=value`. */
export const deliveredTo = (keys: Keys, env: string): string[] =>
  [...effectiveKeys(keys, env)]
    .flatMap(([, sources]) =>
      sources.map((key) => `${settingOf(partsOf(key).name)}=${keys.get(key)}`),
    )
    .toSorted();

/** A machine's name, which has no spaces. */
export const nameOfMachine = ({ env, format }: State["machines"][number]): string =>
  `${env}-${format.split(" ").length}-${format.split(" ")[0]}`;

export const firstMachineOf = (state: State, env: string): string | undefined =>
  state.machines.filter((machine) => machine.env === env).map(nameOfMachine)[0];

/** `etcd.settings` reads JSON, so that format always counts. */
export const formatsOf = (state: State, env: string): Format[] => [
  ...new Set<Format>([
    "json",
    ...state.machines.filter((machine) => machine.env === env).map(({ format }) => format),
  ]),
];

/** Returns what an operation refers to, or undefined if there is no such request, change or environment. */
export function subjectOf(state: State, operation: Operation): Subject | undefined {
  const back = -1 - (("back" in operation && operation.back) || 0);
  switch (operation.kind) {
    case "approve":
    case "reject":
    case "canary":
    case "stop canary": {
      const request = state.requests.at(back);
      const machine = request && firstMachineOf(state, request.env);
      if (request === undefined || (operation.kind === "canary" && machine === undefined))
        return undefined;
      return { request, machine };
    }
    case "undo": {
      const commit = state.commits.at(back);
      return commit && { revision: commit.revision };
    }
    case "revert":
    case "undelete": {
      const revision = changedAt(state, operation.key);
      return revision === 0 ? undefined : { revision };
    }
    case "misdefine": {
      const environments = environmentsOf(state.keys);
      const isLeft = operation.mistake === "left secrets";
      const hasOther = environments.some((each) => each !== operation.env);
      return hasOther && (isLeft || environments.includes(operation.env)) ? {} : undefined;
    }
    case "apply":
    case "set":
    case "import":
    case "promote":
    case "define":
    case "grant":
    case "revoke":
      return {};
  }
}
