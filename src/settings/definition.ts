// The stored form of a definition, which docs/reference/applications.md describes. It is a released format:
// a later release may add a field that this one can safely ignore, and otherwise needs a new version.
import * as v from "valibot";
import { escapeForTerminal, OperationError } from "../base/index.ts";
import { whyInvalidName } from "./application-keys.ts";
import { lacksSeparator, prefixesOverlap, type Source } from "./layers.ts";
import { ownPrefix } from "./request-ids.ts";
import type { Invalid } from "./request.ts";
import { type Fields, isObject, parseObject } from "./stored-json.ts";

const version = 1;
const definitionBytesMax = 256 * 1024;
const environmentsMax = 20;
const prefixesMax = 16;
const textLengthMax = 1000;

export const renderFormats = ["env", "plain-env", "properties", "json", "yaml", "raw"] as const;

export interface Environment {
  readonly name: string;
  /** A later prefix overrides an earlier one. There is at least one. */
  readonly prefixes: readonly string[];
  /** Those of `prefixes` that may be empty. */
  readonly optional?: readonly string[] | undefined;
  /** One more prefix, outside the others. It is applied last, and may be empty. */
  readonly secrets?: string | undefined;
}

export interface Definition {
  /** In the order of promotion. */
  readonly environments: readonly Environment[];
  /** The settings that differ on purpose, as keys without their prefix. */
  readonly differ: readonly string[];
  readonly format: (typeof renderFormats)[number];
  readonly separator: string;
  readonly keepCase: boolean;
  /** The keys, without their prefix, that hold a whole file. */
  readonly files: readonly string[];
  /** A .env file gets no value with a `$` that a reader could expand. */
  readonly refuseExpansion: boolean;
}

/** What a machine of the environment reads, in order. */
export function sourcesOf({ prefixes, optional = [], secrets }: Environment): Source[] {
  return [...prefixes, ...(secrets === undefined ? [] : [secrets])].map((key) => ({
    kind: "prefix",
    key,
    isOptional: key === secrets || optional.includes(key),
  }));
}

/** The prefixes of all environments, with those of their secrets, each once. */
export const prefixesOf = ({ environments }: Pick<Definition, "environments">): string[] => [
  ...new Set(environments.flatMap(sourcesOf).map(({ key }) => key)),
];

const defaults = {
  differ: [],
  format: "json",
  separator: "/",
  keepCase: false,
  files: [],
  refuseExpansion: true,
} as const;

/** A lone surrogate has no UTF-8 form, so it would name another key than the one that is shown. */
const text = v.pipe(v.string(), v.nonEmpty(), v.maxLength(textLengthMax), v.regex(/^\P{Cs}*$/u));
const texts = v.array(text);

// Many languages write an optional field that is not set as null.
const environmentShape = v.object({
  name: v.string(),
  prefixes: texts,
  optional: v.nullish(texts),
  secrets: v.nullish(text),
});

const definitionShape = v.object({
  version: v.literal(version),
  environments: v.pipe(v.array(environmentShape), v.nonEmpty(), v.maxLength(environmentsMax)),
  differ: v.nullish(texts, defaults.differ),
  format: v.nullish(v.picklist(renderFormats), defaults.format),
  separator: v.nullish(text, defaults.separator),
  keepCase: v.nullish(v.boolean(), defaults.keepCase),
  files: v.nullish(texts, defaults.files),
  refuseExpansion: v.nullish(v.boolean(), defaults.refuseExpansion),
});

const listOfTexts = `a list of texts of 1 to ${textLengthMax} characters`;
const expected: Readonly<Record<string, string>> = {
  version: `the number ${version}`,
  environments: `a list of 1 to ${environmentsMax} environments`,
  prefixes: listOfTexts,
  optional: listOfTexts,
  secrets: "a prefix",
  differ: listOfTexts,
  format: `one of ${renderFormats.join(", ")}`,
  separator: "a text that is not empty",
  keepCase: "true or false",
  files: listOfTexts,
  refuseExpansion: "true or false",
};

const quoted = (name: string): string => `"${escapeForTerminal(name)}"`;

/** The library's own messages quote the value. */
function problemOf({ path }: v.BaseIssue<unknown>): string {
  const [field, item, inner] = path!;
  const mustBe = (key: unknown): string => `must be ${expected[String(key)]}`;
  if (field.key !== "environments" || item === undefined)
    return `"${String(field.key)}" ${mustBe(field.key)}`;
  if (inner === undefined || inner.key === "name")
    return `environment ${Number(item.key) + 1} must be an object with "name" and "prefixes"`;
  const { name } = item.value as Environment;
  return `"${String(inner.key)}" of ${quoted(name)} ${mustBe(inner.key)}`;
}

const repeatedIn = (names: readonly string[]): string | undefined =>
  names.find((name, at) => names.indexOf(name) < at);

function* problemsOfEnvironments(environments: readonly Environment[]): Generator<string> {
  const allPrefixes = environments.flatMap((each) => each.prefixes);
  for (const [index, { name, prefixes, secrets }] of environments.entries()) {
    const invalid = whyInvalidName(name);
    if (invalid !== undefined) yield `in environment ${index + 1}, ${invalid}`;
    if (prefixes.length === 0 || prefixes.length > prefixesMax)
      yield `the environment "${name}" must have 1 to ${prefixesMax} prefixes`;
    for (const key of secrets === undefined ? prefixes : [...prefixes, secrets]) {
      if (lacksSeparator(key)) yield `the prefix ${quoted(key)} must end in a separator, such as /`;
      if (key.startsWith(ownPrefix))
        yield `the prefix ${quoted(key)} contains Quorate's own keys, which are not settings`;
    }
    const repeated = repeatedIn(prefixes);
    if (repeated !== undefined)
      yield `in "${name}", the prefix ${quoted(repeated)} is listed twice`;
    if (secrets === undefined) continue;
    const overlapping = allPrefixes.find((prefix) => prefixesOverlap(prefix, secrets));
    if (overlapping !== undefined)
      yield `in "${name}", the prefix of the secrets overlaps ${quoted(overlapping)}`;
  }
  const repeated = repeatedIn(environments.map(({ name }) => name));
  if (repeated !== undefined) yield `the environment ${quoted(repeated)} is listed twice`;
}

const isLaterVersion = (fields: Fields): boolean =>
  typeof fields["version"] === "number" && fields["version"] > version;

export function parseDefinition(bytes: Uint8Array): Definition | Invalid {
  if (bytes.length > definitionBytesMax) return { problem: "it is larger than 256 KiB" };
  const parsed = parseObject(bytes);
  if ("problem" in parsed) return parsed;
  if (isLaterVersion(parsed.fields))
    return { problem: `its format is not version ${version}, so it needs a later release` };
  const result = v.safeParse(definitionShape, parsed.fields, { abortEarly: true });
  if (!result.success) return { problem: problemOf(result.issues[0]) };
  const { version: _, ...definition } = result.output;
  const environments = definition.environments.map(({ name, prefixes, optional, secrets }) => ({
    name,
    prefixes,
    // An editor that does not know `optional` leaves a removed prefix in it.
    ...(optional && { optional: optional.filter((prefix) => prefixes.includes(prefix)) }),
    ...(typeof secrets === "string" && { secrets }),
  }));
  const [problem] = problemsOfEnvironments(environments);
  return problem === undefined ? { ...definition, environments } : { problem };
}

/** Gives each environment the other fields of the stored one with its name. */
function mergedEnvironments(environments: readonly Environment[], stored: unknown): unknown {
  // The caller's list may come from a request. What is wrong with it is reported after the merge.
  const given: unknown = environments;
  if (!Array.isArray(given) || !given.every(isObject)) return given;
  const earlier = Array.isArray(stored) ? stored.filter(isObject) : [];
  return environments.map((environment) => {
    const { name, prefixes } = environment;
    const same = earlier.find((each) => each["name"] === name);
    const known = Object.entries(environment).filter(([key]) => key in environmentShape.entries);
    return { ...same, name, prefixes, ...Object.fromEntries(known) };
  });
}

function storedFields(previous: Uint8Array | undefined): Fields {
  const parsed = previous && parseObject(previous);
  return parsed === undefined || "problem" in parsed ? {} : parsed.fields;
}

/**
 * A field that `fields` leaves out keeps its value from `previous`, and so does each field that this release
 * does not know. An environment loses its `optional` or `secrets` if they are given as undefined.
 *
 * @throws OperationError if the result would be invalid, or `previous` has a later version.
 */
export function encodeDefinition(fields: Partial<Definition>, previous?: Uint8Array): Uint8Array {
  const stored = storedFields(previous);
  const merged: Record<string, unknown> = { version, ...stored };
  if (!isLaterVersion(stored)) merged["version"] = version;
  if (fields.environments !== undefined)
    merged["environments"] = mergedEnvironments(fields.environments, stored["environments"]);
  for (const [name, fallback] of Object.entries(defaults)) {
    const value = (fields as Fields)[name];
    const isDefault = JSON.stringify(value) === JSON.stringify(fallback);
    if (value !== undefined && (name in stored || !isDefault)) merged[name] = value;
  }
  const bytes = Buffer.from(JSON.stringify(merged));
  const parsed = parseDefinition(bytes);
  if ("problem" in parsed) throw new OperationError(`the definition is invalid: ${parsed.problem}`);
  return bytes;
}
