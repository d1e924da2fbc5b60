// Checks the options of public calls. A misspelt guard or a forgotten `await` must not go unnoticed.
// Most other fields are ignored, because programs pass objects of their own, such as `{ signal, requestId }`.
import { editDistance } from "../base/index.ts";
import { checkForeignOption, checkRangeFields } from "./foreign-options.ts";

export interface Rule {
  /** Completes the sentence "the option must be …". */
  readonly expected: string;
  readonly accepts: (value: unknown) => boolean;
}

export type Rules = Readonly<Record<string, Rule>>;

export const rule = (expected: string, accepts: Rule["accepts"]): Rule => ({ expected, accepts });

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

export const isPromise = (value: unknown): boolean =>
  isObject(value) && typeof value["then"] === "function";

export const oneOf = (...values: readonly string[]): Rule =>
  rule(values.map((value) => `"${value}"`).join(" or "), (value) =>
    values.includes(value as string),
  );

export const is = {
  boolean: rule("true or false", (value) => typeof value === "boolean"),
  string: rule("a string", (value) => typeof value === "string"),
  function: rule("a function", (value) => typeof value === "function"),
  object: rule("an object", (value) => isObject(value) && !isPromise(value)),
  bigint: rule("a bigint", (value) => typeof value === "bigint"),
  integer: rule("a whole number", Number.isSafeInteger),
  count: rule(
    "a whole number, 0 or more",
    (value) => Number.isSafeInteger(value) && Number(value) >= 0,
  ),
  number: rule("a number", (value) => typeof value === "number" && !Number.isNaN(value)),
  finite: rule("a finite number", Number.isFinite),
  positive: rule("a number above 0", (value) => typeof value === "number" && value > 0),
  signal: rule("an AbortSignal", (value) => isObject(value) && "aborted" in value),
} as const;

/** Options that every call accepts, for its timeout, cancellation and retries. */
export interface CallOptions {
  /**
   * Aborting this signal fails the call with `Code.Canceled`. The abort's reason becomes the
   * error's `cause`.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Fails the call with `Code.DeadlineExceeded` after this time. Default: the client's timeout.
   * Infinity disables it.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Retries a write even if an earlier attempt may have been applied. The abandoned attempt can arrive
   * after the call has returned, and overwrite later writes, unless a condition prevents that. If the
   * retry fails its condition, the call throws with `isOutcomeUnknown`. Reads are always retried.
   */
  readonly idempotent?: boolean | undefined;
}

export const waitRules: Rules = { signal: is.signal, timeoutMs: is.number, idempotent: is.boolean };
export const callRules: Rules = { ...waitRules, endpoint: is.string };

/** Returns the options that every call has. */
export const callOptionsOf = ({
  signal,
  timeoutMs,
  idempotent,
  endpoint,
}: CallOptions & { readonly endpoint?: string | undefined }) => ({
  signal,
  timeoutMs,
  idempotent,
  endpoint,
});

/**
 * Rules for the writes that do not support guards. Ignoring a guard would make the write
 * unconditional.
 */
export const noGuards: Rules = Object.fromEntries(
  ["ifAbsent", "ifPresent", "ifUnchanged"].map((name) => [
    name,
    rule(
      "omitted, because this method does not support that condition",
      (value) => value === false,
    ),
  ]),
);

/** The names that other clients and etcdctl use for our options, normalized by `stemOf`. */
const synonyms = new Map([
  ["user", "username"],
  ["pass", "password"],
  ["cacert", "cafile"],
  ["rev", "revision"],
  ["prevkv", "previous"],
  ["ifnotexists", "ifabsent"],
  ["ifexists", "ifpresent"],
  ["learner", "islearner"],
]);

/**
 * Normalizes a name by removing its case, separators and unit, so that `timeout_ms` equals
 * `timeout`.
 */
const stemOf = (name: string): string =>
  name
    .toLowerCase()
    .replaceAll(/[_-]/g, "")
    .replace(/(?<=...)(?:ms|millis|secs?|seconds|id)$/, "");

function isMisspelling(name: string, option: string): boolean {
  // The options of `connect` may be passed to a call, for their `timeoutMs`.
  if (name === "endpoints") return false;
  const [given, wanted] = [synonyms.get(stemOf(name)) ?? stemOf(name), stemOf(option)];
  if (given[0] !== wanted[0]) return false;
  const isShuffled = given.split("").sort().join() === wanted.split("").sort().join();
  return isShuffled || editDistance(given, wanted) <= Math.min(2, Math.floor(wanted.length / 4));
}

/**
 * Throws a TypeError for a wrong value, a misspelt name, or an option that must not be ignored. An
 * undefined value counts as absent. `target` is the call's key or range.
 */
export function checkOptions(call: string, options: unknown, rules: Rules, target?: unknown): void {
  const range = isObject(target) && !ArrayBuffer.isView(target) ? target : undefined;
  checkSomeOptions(call, options, rules, (name, value, options) =>
    checkForeignOption(call, { name, value, options, range }),
  );
  if (range !== undefined && isObject(options))
    checkRangeFields(call, range, { own: rules, options });
}

/** Checks only the options in `rules`, for a call that then passes all of its options on to another. */
export function checkSomeOptions(
  call: string,
  options: unknown,
  rules: Rules,
  onOther?: (name: string, value: unknown, options: Record<string, unknown>) => void,
): void {
  if (!isObject(options) || isPromise(options) || Array.isArray(options)) {
    throw new TypeError(`the options of ${call} must be an object, not ${describe(options)}`);
  }
  for (const name in options) {
    const value = options[name];
    if (value === undefined) continue;
    if (!Object.hasOwn(rules, name)) {
      const meant = Object.keys(rules).find((one) => !(one in options) && isMisspelling(name, one));
      if (meant !== undefined)
        throw new TypeError(`${call} has no option ${name}; did you mean ${meant}?`);
      onOther?.(name, value, options);
    } else if (!rules[name]!.accepts(value))
      checkArgument(`the option ${name} of ${call}`, value, rules[name]!);
  }
}

/** Throws a TypeError if a call that has no options was given some. `advice` says where they belong. */
export function checkNoOptions(call: string, extra: unknown, advice: string): void {
  if (isObject(extra)) throw new TypeError(`${call} takes no options here: ${advice}`);
}

export function checkArgument(name: string, value: unknown, { accepts, expected }: Rule): void {
  if (!accepts(value)) throw new TypeError(`${name} must be ${expected}, not ${describe(value)}`);
}

/** Describes a value for an error message. It never quotes a string, which could be a password. */
function describe(value: unknown): string {
  if (isPromise(value)) return "a promise: is an await missing?";
  if (typeof value === "string") return "this string";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  return isObject(value) ? "this object" : String(value);
}
