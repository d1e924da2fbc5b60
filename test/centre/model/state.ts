// The model's state, and what follows from it: who may do what, and what an environment's machines get.
// The model is written from the manual, and imports nothing from the product.
import {
  type CanaryAnswer,
  definitionKey,
  type Format,
  ownPrefix,
  type Role,
  schemaKey,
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

/** `undefined` deletes a key. */
export type Writes = Map<string, Value | undefined>;

export interface Commit {
  readonly revision: number;
  readonly before: Keys;
  readonly keys: readonly string[];
  readonly rolesBefore: ReadonlySet<string>;
}

/** What `apply` remembers of a setting. */
export interface Remembered {
  /** Undefined if the first run has adopted it for any file. */
  readonly file: string | undefined;
  /** Its spellings and values. */
  readonly stored: string;
}

/** By setting. */
export type Memory = ReadonlyMap<string, Remembered>;

export interface OpenRequest {
  readonly id: string;
  readonly revision: number;
  readonly env: string;
  readonly writes: Writes;
  readonly named: readonly string[];
  readonly remembered: Memory | undefined;
}

export interface Canary {
  readonly request: OpenRequest;
  answer: CanaryAnswer | undefined;
}

export interface State {
  keys: Keys;
  roles: ReadonlySet<string>;
  requests: OpenRequest[];
  /** What `apply` remembers of each environment, once it has run there. */
  readonly memories: Map<string, Memory>;
  readonly commits: Commit[];
  readonly machines: { readonly env: string; readonly format: Format }[];
  /** The last one that was started in each environment, unless it was stopped. */
  readonly canaries: Map<string, Canary>;
  /** What is recorded about the canaries that have ended, by their changes. */
  readonly verdicts: Map<string, "failed" | "unknown">;
  compactedAt: number;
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

export const namesIn = (keys: Keys, prefix: string): string[] =>
  [...keys.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));

export function withWrites(keys: Keys, writes: Writes): Keys {
  const result = new Map(keys);
  for (const [key, value] of writes) {
    if (value === undefined) result.delete(key);
    else result.set(key, value);
  }
  return result;
}

export const changedAt = (state: State, key: string): number =>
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

export function mayWrite(state: State, user: User, key: string): boolean {
  if (user === "root") return true;
  if (key.startsWith(sharedPrefix)) return user === "sharer";
  const env = partsOf(key).env ?? environmentsOf(state.keys).find((of) => key === schemaKey(of));
  return env !== undefined && hasRole(state, user, env, "releaser");
}

export const readableBy = (state: State, user: User, keys: Keys = state.keys): Keys =>
  new Map([...keys].filter(([key]) => mayRead(state, user, key)));

const prefixesOf = (env: string): string[] => [sharedPrefix, ownPrefix(env), secretsPrefix(env)];

/** The keys whose values an environment's machines get: for each setting, those of the last prefix. */
export function effectiveKeys(keys: Keys, env: string): Map<string, string[]> {
  const result = new Map<string, string[]>();
  for (const prefix of prefixesOf(env)) {
    for (const [setting, names] of Map.groupBy(namesIn(keys, prefix), settingOf)) {
      // Operations take the last of a name's spellings, and warn that machines refuse them.
      result.set(setting, names.map((name) => prefix + name).toReversed());
    }
  }
  return result;
}

export function effectiveValue(keys: Keys, env: string, name: string): Value | undefined {
  const key = effectiveKeys(keys, env).get(settingOf(name))?.[0];
  return key === undefined ? undefined : keys.get(key);
}

/** What an environment's machines get, as sorted lines of `setting=value`. */
export const deliveredTo = (keys: Keys, env: string): string[] =>
  [...effectiveKeys(keys, env)]
    .flatMap(([setting, sources]) => sources.map((key) => `${setting}=${keys.get(key)}`))
    .toSorted();

/** Returns why a machine with this format refuses the environment, if it does. */
export function obstacleTo(keys: Keys, env: string, format: Format): string | undefined {
  if (namesIn(keys, ownPrefix(env)).length === 0) return "its own prefix is empty";
  const layers = prefixesOf(env).map((prefix) => namesIn(keys, prefix));
  if (layers.some((names) => new Set(names.map(settingOf)).size < names.length)) {
    return "a setting has two spellings";
  }
  if (format === "json") {
    const names = layers.flat();
    const isMap = (name: string): boolean => names.some((other) => other.startsWith(`${name}/`));
    return names.some(isMap) ? "a name is a value and a map" : undefined;
  }
  const variableOf = (name: string): string => name.replaceAll(/[./-]/g, "_");
  if (layers.some((names) => new Set(names.map(variableOf)).size < names.length)) {
    return "two names are one variable";
  }
  const expands = deliveredTo(keys, env).some((line) => /\$\w/.test(line));
  return expands && format === "env" ? "a variable would be expanded" : undefined;
}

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
