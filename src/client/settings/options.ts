// The options of `settings`, and their checks.
import { hostname } from "node:os";
import { escapeForTerminal } from "../../base/index.ts";
import { textOf } from "../../io/text/index.ts";
import {
  type Identity,
  lacksSeparator,
  nameOfHost,
  type Source,
  whyCannotReport,
  whyInvalidName,
  whyNotGroup,
} from "../../settings/index.ts";
import type { Scope } from "../keys.ts";
import type { StandardSchema } from "../keyspace/standard-schema.ts";
import { checkArgument, checkOptions, is, rule, waitRules } from "../options.ts";
import type { CallError } from "../wire/index.ts";
import type { Selection } from "./layout.ts";

/** The options of `settings`. */
export interface SettingsOptions<Value = unknown> {
  /**
   * Validates each object and gives it its type. If it refuses a setting, the client tries a number
   * or boolean as a string, and a string as JSON.
   */
  readonly schema?: StandardSchema<unknown, Value> | undefined;
  /** The prefixes that may have no keys. */
  readonly optional?: readonly string[] | undefined;
  /** What separates the parts of a name after its prefix. Default: "/". */
  readonly separator?: string | undefined;
  /**
   * Reports the delivery of each change under this name, such as `web1`. Default: the host name for an
   * application, and otherwise false.
   */
  readonly report?: string | false | undefined;
  /** If false, the status ends with the process, instead of some days later. Default: true. */
  readonly record?: boolean | undefined;
  /**
   * The group whose canaries this program gets before the others, such as `prod/shop/first`. It needs
   * a report, and a client without a namespace.
   */
  readonly canary?: string | undefined;
  /**
   * A file that keeps the last valid keys. The start uses it if the cluster does not respond in time,
   * or holds an invalid value.
   */
  readonly cache?: string | undefined;
  /**
   * Called once for each refused change, instead of a warning. The error's message names keys and no
   * values. Its `issues` are the validator's messages, which may quote values. At a start from the
   * cache, it is called before `settings` resolves, so the settings do not exist yet.
   */
  readonly onInvalid?: ((error: CallError) => void) | undefined;
  /** Cancels the start. A signal from `AbortSignal.timeout` acts like `timeoutMs`. It has no effect after the start. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long the start waits for the cluster, before it uses the cache or rejects. Default: the
   * client's timeout, but at most 10 s with a cache.
   */
  readonly timeoutMs?: number | undefined;
}

/** The argument of `settings` for an application. */
export interface ApplicationOptions<Value = unknown> extends Omit<
  SettingsOptions<Value>,
  "separator"
> {
  /** The application, whose definition has the prefixes and the separator. */
  readonly app: string;
  /** One of its environments. */
  readonly env: string;
  /** More prefixes, such as one for this host. They override those of the environment. */
  readonly prefixes?: readonly string[] | undefined;
}

const isStrings = (value: unknown): boolean =>
  Array.isArray(value) && value.every(is.string.accepts);
const text = rule(
  "a string that is not empty",
  (value) => is.string.accepts(value) && value !== "",
);

const rules = {
  // ArkType's schemas are functions.
  schema: rule("a Standard Schema", (value) => "~standard" in Object(value)),
  optional: rule("an array of prefixes", isStrings),
  separator: text,
  report: rule("a name or false", (value) => value === false || is.string.accepts(value)),
  record: is.boolean,
  canary: is.string,
  cache: text,
  onInvalid: is.function,
  ...waitRules,
};

const { separator: _, ...sharedRules } = rules;
const applicationRules = {
  ...sharedRules,
  app: is.string,
  env: is.string,
  prefixes: rule("an array of prefixes", isStrings),
};

/**
 * @throws TypeError for wrong arguments of `settings`.
 * @internal
 */
export function checkedArguments(
  scope: Scope,
  first: string | readonly string[] | ApplicationOptions,
  options: SettingsOptions | undefined,
): { selection: Selection; options: SettingsOptions } {
  const isApplication =
    typeof first === "object" && first !== null && ("app" in first || "env" in first);
  if (!isApplication) {
    const given = options === undefined ? {} : options;
    return { selection: selectionOfPrefixes(scope, first, given), options: given };
  }
  if (options !== undefined)
    throw new TypeError(
      "pass the options of an application in the same object: { app, env, schema }",
    );
  return { selection: selectionOfApplication(scope, first), options: first };
}

function selectionOfPrefixes(
  scope: Scope,
  given: string | readonly string[],
  options: SettingsOptions,
): Selection {
  const prefixes = typeof given === "string" ? [given] : given;
  checkArgument("the prefixes", prefixes, rule("a string or an array of strings", isStrings));
  // A schema is an object, so it would pass for options, and nothing would be validated.
  if (rules.schema.accepts(options))
    throw new TypeError("pass the schema to settings as an option: { schema }");
  checkOptions("settings", options, rules);
  if (prefixes.length === 0) throw new TypeError("settings needs at least one prefix");
  checkCanary(scope, { canary: options.canary, report: options.report ?? false });
  return { sources: sourcesOf(scope, prefixes, options) };
}

function selectionOfApplication(scope: Scope, options: ApplicationOptions): Selection {
  checkOptions("settings", options, applicationRules);
  const { app, env, prefixes = [] } = options;
  for (const [option, name] of Object.entries({ app, env })) {
    const why = name === undefined ? "it is missing" : whyInvalidName(name);
    if (why !== undefined)
      throw new TypeError(`settings needs a name in the option ${option}: ${why}`);
  }
  if (scope.prefix.length > 0)
    throw new TypeError(
      "the option app cannot be used with a namespace, because a definition has whole prefixes",
    );
  checkCanary(scope, options);
  return { environment: { app, env }, sources: sourcesOf(scope, prefixes, options) };
}

function sourcesOf(scope: Scope, prefixes: readonly string[], options: SettingsOptions): Source[] {
  for (const prefix of prefixes) checkPrefix(String(Buffer.from(scope.prefix)) + prefix);
  const { optional = [] } = options;
  const stray = optional.find((prefix) => !prefixes.includes(prefix));
  if (stray !== undefined)
    throw new TypeError(
      `the optional prefix "${escapeForTerminal(stray)}" is not among the prefixes`,
    );
  return prefixes.map((key) => ({ kind: "prefix", key, isOptional: optional.includes(key) }));
}

function checkCanary(scope: Scope, { canary, report }: SettingsOptions): void {
  if (canary === undefined) return;
  if (report === false) throw new TypeError("the option canary needs the option report");
  if (scope.prefix.length > 0)
    throw new TypeError(
      "the option canary cannot be used with a namespace, because requests are stored outside it",
    );
  const why = whyNotGroup(canary, "the option canary");
  if (why !== undefined) throw new TypeError(why);
}

function checkPrefix(prefix: string): void {
  if (prefix === "") throw new TypeError("a prefix of settings cannot be an empty string");
  if (!lacksSeparator(prefix)) return;
  const name = escapeForTerminal(prefix);
  throw new TypeError(
    `the prefix "${name}" would also match "${name}2/". End it with a separator, as in "${name}/"`,
  );
}

/**
 * A status has the real prefixes, with the namespace.
 * @internal
 */
export const realSourcesOf = (scope: Scope, sources: readonly Source[]): Source[] =>
  sources.map((source) => ({ ...source, key: String(Buffer.from(scope.prefix)) + source.key }));

/**
 * Returns who this program is in its status, or undefined if it writes none.
 * @internal
 */
export function identityOf(
  scope: Scope,
  { environment, sources }: Selection,
  { report }: SettingsOptions,
): Identity | undefined {
  const host = hostname();
  const name = report ?? (environment && nameOfHost(host));
  if (name === undefined || name === false) return undefined;
  if (textOf(scope.prefix) === undefined)
    throw new TypeError(
      "the option report needs the real prefixes, but the namespace is not UTF-8 text",
    );
  const real = realSourcesOf(scope, sources);
  const why = whyCannotReport(name, real, "the option report");
  if (why !== undefined) throw new TypeError(why);
  // A process with the same name, host and file counts as a restart. The program's path would change
  // with each release, and a constant would let one service hide the death of another.
  const parts = [...Object.values(environment ?? {}), ...real.map(({ key }) => key)];
  return { kind: "program", name, host, file: `settings(${parts.join(", ")})` };
}
