// Validates settings with a program's schema, which may ask for the second reading of a setting.
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import {
  jsonValueOf,
  otherReadingOf,
  quotedKey,
  type Setting,
  typedTextOf,
  typeOf,
} from "../../settings/index.ts";
import {
  pathOfIssue,
  type SchemaIssue,
  type SchemaResult,
  type StandardSchema,
} from "../keyspace/standard-schema.ts";
import { isObject } from "../options.ts";
import { CallError } from "../wire/index.ts";
import type { SettingsDocument } from "./document.ts";

/** Only these fields are kept, because Valibot's and ArkType's issues refer to the whole object with its secrets. */
interface Issue {
  readonly message: string;
  readonly path: readonly string[];
  /** The names below the path that a strict object of Zod does not know. */
  readonly keys?: readonly string[];
}

const namedSettingsMax = 10;

function issueOf(issue: SchemaIssue): Issue {
  const path = pathOfIssue(issue);
  const { message, keys } = issue as SchemaIssue & { readonly keys?: unknown };
  return Array.isArray(keys) ? { message, path, keys: keys.map(String) } : { message, path };
}

/** @throws {CallError} If the schema refuses the settings. The message has no values. */
export async function validate<Value>(
  document: SettingsDocument,
  schema: StandardSchema<unknown, Value>,
  betweenRounds?: () => Promise<void>,
): Promise<Value> {
  /** The settings that now have their other reading, with the issues of their first one. */
  const retried = new Map<Setting, Issue[]>();
  // Fixing one issue can reveal another, because a validator may stop early. Each round retries at
  // least one more setting, so the loop ends.
  for (;;) {
    // The readings are made again each time, because a validator may change its input.
    const readings = [...retried.keys()].map(
      (setting) => [setting, otherReadingOf(typedTextOf(setting))!.value] as const,
    );
    const result = await check(schema, document.toObject(readings));
    if (result.issues === undefined) {
      const distorted = [...retried].filter(([setting]) => isDistorted(setting, result.value));
      if (distorted.length === 0) return result.value;
      throw refusalOf(
        document,
        distorted.flatMap(([, first]) => first),
      );
    }
    const next = retriesOf(document, Array.from(result.issues), retried);
    if (next.size === 0)
      throw refusalOf(
        document,
        firstIssuesOf(document, Array.from(result.issues, issueOf), retried),
      );
    for (const [setting, first] of next) retried.set(setting, first);
    await betweenRounds?.();
  }
}

/**
 * Returns true if the schema has made another value of a setting's second reading. A coercion makes true
 * of "false" and of "0", and zero of null. A boolean is retried only for schemas such as Zod's
 * `stringbool`, which take its text and give it back.
 */
function isDistorted(setting: Setting, result: unknown): boolean {
  const typed = typedTextOf(setting);
  const first: unknown = JSON.parse(jsonValueOf(typed));
  let value = result;
  for (const name of setting.path) value = isObject(value) ? value[name] : undefined;
  if (typeof first === "boolean") return value !== first;
  if (otherReadingOf(typed)!.value === null) return value !== null && value !== undefined;
  return first === 0 && value === true;
}

/** The codes with which Zod and ArkType refuse a number, and not its type. Valibot has a `kind`. */
const rangeCodes = ["too_small", "too_big", "not_multiple_of", "min", "max", "divisor"];

/** A number that is out of range must not pass as text, where the schema takes both. */
function isOutOfRange(setting: Setting, issue: SchemaIssue): boolean {
  const { code, kind } = issue as SchemaIssue & { readonly code?: string; readonly kind?: string };
  const isRange = rangeCodes.includes(code ?? "") || kind === "validation";
  return isRange && typeOf(typedTextOf(setting)) === "number";
}

async function check<Value>(
  schema: StandardSchema<unknown, Value>,
  input: unknown,
): Promise<SchemaResult<Value>> {
  try {
    return await schema["~standard"].validate(input);
  } catch (error) {
    // A transform such as `new URL(text)` refuses a value in this way. Node would print a `cause`, with the value.
    throw new CallError(Code.InvalidArgument, "the schema of the settings threw an error", {
      issues: [{ message: errorText(error), path: [] }],
      // An asynchronous schema may also have failed to reach something.
      isRetryable: true,
    });
  }
}

/** Returns the settings at or above the issues that have a reading which was not tried yet. */
function retriesOf(
  document: SettingsDocument,
  issues: readonly SchemaIssue[],
  retried: ReadonlyMap<Setting, unknown>,
): Map<Setting, Issue[]> {
  const retries = new Map<Setting, Issue[]>();
  for (const reported of issues) {
    const issue = issueOf(reported);
    const setting = document.find(issue.path);
    if (typeof setting === "string" || retried.has(setting)) continue;
    if (isOutOfRange(setting, reported)) continue;
    if (retries.has(setting)) retries.get(setting)!.push(issue);
    else if (otherReadingOf(typedTextOf(setting)) !== undefined) retries.set(setting, [issue]);
  }
  return retries;
}

/** If both readings of a setting fail, the first says more. A setting whose other reading passed is not blamed. */
function firstIssuesOf(
  document: SettingsDocument,
  issues: readonly Issue[],
  retried: ReadonlyMap<Setting, readonly Issue[]>,
): Issue[] {
  const groups = issues.map((issue) => {
    const setting = document.find(issue.path);
    return (typeof setting === "string" ? undefined : retried.get(setting)) ?? [issue];
  });
  return [...new Set(groups)].flat();
}

function refusalOf(document: SettingsDocument, issues: readonly Issue[]): CallError {
  const paths = issues.flatMap(({ path, keys }) => keys?.map((key) => [...path, key]) ?? [path]);
  const subjects = [...new Set(paths.map((path) => subjectOf(document, path)))];
  const named = subjects.splice(0, namedSettingsMax);
  const more = subjects.length > 0 ? ` and ${subjects.length} more` : "";
  const setting = paths
    .map((path) => document.find(path))
    .find((found) => typeof found !== "string");
  return new CallError(Code.InvalidArgument, `the schema refuses ${named.join(", ")}${more}`, {
    key: setting && String(Buffer.from(setting.key)),
    issues,
  });
}

/** A path that leads into a value is cut at its key, because the rest is part of the value. */
function subjectOf(document: SettingsDocument, path: readonly string[]): string {
  const found = document.find(path);
  if (typeof found !== "string") return `the key ${quotedKey(found)}`;
  if (path.length === 0) return "the settings as a whole";
  const name = `"${escapeForTerminal(path.join(document.separator))}"`;
  return found === "map" ? `the settings below ${name}` : `the absence of ${name}`;
}
