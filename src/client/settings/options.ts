// The options of `settings`, and their checks.
import { hostname } from "node:os";
import { escapeForTerminal } from "../../base/index.ts";
import { textOf } from "../../io/text/index.ts";
import {
  lacksSeparator,
  programFileOf,
  type Renderer,
  rendererOf,
  type Source,
  whyCannotReport,
  whyNotGroup,
} from "../../settings/index.ts";
import type { Scope } from "../keys.ts";
import type { StandardSchema } from "../keyspace/standard-schema.ts";
import { checkArgument, checkOptions, is, rule, waitRules } from "../options.ts";
import type { CallError } from "../wire/index.ts";

/** The options of `settings`. */
export interface SettingsOptions<Value = unknown> {
  /**
   * Validates each object and gives it its type. If it refuses a setting, the setting's other reading
   * is tried: its stored text, or that text as JSON.
   */
  readonly schema?: StandardSchema<unknown, Value> | undefined;
  /** Those of the prefixes that may have no keys. */
  readonly optional?: readonly string[] | undefined;
  /** What separates the parts of a name after its prefix. Default: "/". */
  readonly separator?: string | undefined;
  /** Reports the delivery of each change under this name, such as `prod/shop/web1`. */
  readonly report?: string | undefined;
  /**
   * If false, the report has no record that outlasts the process, so a death is known only from
   * the history. Default: true.
   */
  readonly record?: boolean | undefined;
  /**
   * The group whose canaries this program gets before the others, such as `prod/shop/first`. It needs
   * `report`, and a client without a namespace.
   */
  readonly canary?: string | undefined;
  /**
   * A file that keeps the last valid keys. The start uses it if the cluster does not respond in time,
   * or holds an invalid value.
   */
  readonly cache?: string | undefined;
  /**
   * Called once for each refused change, instead of a warning. The error's message names keys and no
   * values. Its `cause` has the validator's messages, which may quote values. At a start from the
   * cache, it is called before `settings` resolves, so it must not use the result.
   */
  readonly onInvalid?: ((error: CallError) => void) | undefined;
  /** Cancels the start, or limits it like `timeoutMs` if it times out. It has no effect once the call has resolved. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long the start waits for the cluster, before it uses the cache or rejects. Default: the
   * client's timeout, but at most 10 s with a cache.
   */
  readonly timeoutMs?: number | undefined;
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
  report: is.string,
  record: is.boolean,
  canary: is.string,
  cache: text,
  onInvalid: is.function,
  ...waitRules,
};

/** Checks the arguments of `settings`. */
export function sourcesOf(
  scope: Scope,
  given: string | readonly string[],
  options: SettingsOptions,
): Source[] {
  const prefixes = typeof given === "string" ? [given] : given;
  checkArgument("the prefixes", prefixes, rule("a string or an array of strings", isStrings));
  // A schema is an object, so it would pass for options, and nothing would be validated.
  if (rules.schema.accepts(options))
    throw new TypeError("pass the schema to settings as an option: { schema }");
  checkOptions("settings", options, rules);
  if (prefixes.length === 0) throw new TypeError("settings needs at least one prefix");
  for (const prefix of prefixes) checkPrefix(String(Buffer.from(scope.prefix)) + prefix);
  checkCanary(scope, options);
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
  if (report === undefined) throw new TypeError("the option canary needs the option report");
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

/** Returns what the reports say about this program. They have the real prefixes, with the namespace. */
export function reportedProgramOf(
  scope: Scope,
  sources: readonly Source[],
  { name, separator }: { readonly name: string; readonly separator: string },
): Renderer {
  const namespace = textOf(scope.prefix);
  if (namespace === undefined)
    throw new TypeError(
      "the option report needs the real prefixes, but the namespace is not UTF-8 text",
    );
  const real = sources.map((source) => ({ ...source, key: namespace + source.key }));
  // The console takes a process with the same name, host and file for a restart. The program's path would
  // change with each release, and a constant would let one service hide the death of another.
  const file = programFileOf(real);
  const renderer = rendererOf({ name, host: hostname(), file }, real);
  const why = whyCannotReport(renderer, real, "the option report");
  if (why !== undefined) throw new TypeError(why);
  return { ...renderer, format: "json", separator, keepsCase: false };
}
