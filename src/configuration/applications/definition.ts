// The stored form of a definition, which docs/reference/applications.md describes. It is a released format:
// a later release may add a field that this one can safely ignore, and otherwise needs a new version.
import { escapeForTerminal, OperationError } from "../../base/index.ts";
import { lacksSeparator, ownPrefix } from "../../settings/index.ts";
import { renderFormats } from "../render/index.ts";
import { type Fields, type Invalid, isObject, parseObject } from "./json.ts";
import { whyInvalidName } from "./keys.ts";

const version = 1;
const definitionBytesMax = 256 * 1024;
const environmentsMax = 20;
const prefixesMax = 16;
const textLengthMax = 1000;

const definitionFormats = renderFormats;

export interface Environment {
  readonly name: string;
  /** A later prefix overrides an earlier one. There is at least one. */
  readonly prefixes: readonly string[];
}

export interface Definition {
  /** In the order of promotion. */
  readonly environments: readonly Environment[];
  /** The settings that differ on purpose, as keys without their prefix. */
  readonly differ: readonly string[];
  readonly format: (typeof definitionFormats)[number];
  readonly separator: string;
  readonly keepCase: boolean;
  /** The keys, without their prefix, that hold a whole file. */
  readonly files: readonly string[];
}

/** The prefixes of all environments, each once. */
export const prefixesOf = ({ environments }: Pick<Definition, "environments">): string[] => [
  ...new Set(environments.flatMap(({ prefixes }) => prefixes)),
];

const defaults = { differ: [], format: "json", separator: "/", keepCase: false, files: [] };

class FormatError extends Error {}

/** A lone surrogate has no UTF-8 form, so it would name another key than the one that is shown. */
const isText = (value: unknown): value is string =>
  typeof value === "string" &&
  value !== "" &&
  value.length <= textLengthMax &&
  !/\p{Cs}/u.test(value);

function readTexts(list: unknown, what: string): string[] {
  if (Array.isArray(list) && list.every(isText)) return list;
  throw new FormatError(`${what} must be a list of texts of 1 to ${textLengthMax} characters`);
}

function checkUnique(texts: readonly string[], what: string): void {
  const repeated = texts.find((text, at) => texts.indexOf(text) < at);
  if (repeated !== undefined)
    throw new FormatError(`${what} "${escapeForTerminal(repeated)}" is listed twice`);
}

function checkPrefix(prefix: string): void {
  const subject = `the prefix "${escapeForTerminal(prefix)}"`;
  if (lacksSeparator(prefix))
    throw new FormatError(`${subject} must end in a separator, such as /`);
  if (prefix.startsWith(ownPrefix))
    throw new FormatError(`${subject} contains Quorate's own keys, which are not settings`);
}

function readEnvironment(fields: unknown, index: number): Environment {
  const subject = `environment ${index + 1}`;
  if (!isObject(fields) || typeof fields["name"] !== "string")
    throw new FormatError(`${subject} must be an object with "name" and "prefixes"`);
  const { name } = fields;
  const invalid = whyInvalidName(name);
  if (invalid !== undefined) throw new FormatError(`in ${subject}, ${invalid}`);
  const prefixes = readTexts(fields["prefixes"], `"prefixes" of "${name}"`);
  if (prefixes.length === 0 || prefixes.length > prefixesMax)
    throw new FormatError(`the environment "${name}" must have 1 to ${prefixesMax} prefixes`);
  for (const prefix of prefixes) checkPrefix(prefix);
  checkUnique(prefixes, `in "${name}", the prefix`);
  return { name, prefixes };
}

function readEnvironments(list: unknown): Environment[] {
  if (!Array.isArray(list) || list.length === 0 || list.length > environmentsMax)
    throw new FormatError(`"environments" must be a list of 1 to ${environmentsMax} environments`);
  const environments = list.map(readEnvironment);
  const names = environments.map(({ name }) => name);
  checkUnique(names, "the environment");
  return environments;
}

const isLaterVersion = (fields: Fields): boolean =>
  typeof fields["version"] === "number" && fields["version"] > version;

function readDefinition(stored: Fields): Definition {
  if (isLaterVersion(stored))
    throw new FormatError(`its format is not version ${version}, so it needs a later release`);
  if (stored["version"] !== version)
    throw new FormatError(`"version" must be the number ${version}`);
  // Many languages write an optional field that is not set as null.
  const optional = (name: keyof typeof defaults): unknown => stored[name] ?? defaults[name];
  const format = definitionFormats.find((each) => each === optional("format"));
  if (format === undefined)
    throw new FormatError(`"format" must be one of ${definitionFormats.join(", ")}`);
  const separator = optional("separator");
  if (!isText(separator)) throw new FormatError('"separator" must be a text that is not empty');
  const keepCase = optional("keepCase");
  if (typeof keepCase !== "boolean") throw new FormatError('"keepCase" must be true or false');
  return {
    environments: readEnvironments(stored["environments"]),
    differ: readTexts(optional("differ"), '"differ"'),
    format,
    separator,
    keepCase,
    files: readTexts(optional("files"), '"files"'),
  };
}

export function parseDefinition(bytes: Uint8Array): Definition | Invalid {
  if (bytes.length > definitionBytesMax) return { problem: "it is larger than 256 KiB" };
  const parsed = parseObject(bytes);
  if ("problem" in parsed) return parsed;
  try {
    return readDefinition(parsed.fields);
  } catch (error) {
    if (error instanceof FormatError) return { problem: error.message };
    throw error;
  }
}

/** Gives each environment the other fields of the stored one with its name or, after a renaming, its prefixes. */
function mergedEnvironments(environments: readonly Environment[], stored: unknown): Fields[] {
  const earlier = Array.isArray(stored) ? stored.filter(isObject) : [];
  const renamed = earlier.filter((each) => !environments.some(({ name }) => name === each["name"]));
  return environments.map(({ name, prefixes }) => {
    const same =
      earlier.find((each) => each["name"] === name) ??
      renamed.find((each) => JSON.stringify(each["prefixes"]) === JSON.stringify(prefixes));
    return { ...same, name, prefixes };
  });
}

function storedFields(previous: Uint8Array | undefined): Fields {
  const parsed = previous && parseObject(previous);
  return parsed === undefined || "problem" in parsed ? {} : parsed.fields;
}

function encode(fields: Partial<Definition>, stored: Fields): Uint8Array {
  const merged: Record<string, unknown> = { version, ...stored };
  if (!isLaterVersion(stored)) merged["version"] = version;
  if (fields.environments !== undefined)
    merged["environments"] = mergedEnvironments(
      readEnvironments(fields.environments),
      stored["environments"],
    );
  for (const [name, fallback] of Object.entries(defaults)) {
    const value = (fields as Fields)[name];
    const isDefault = JSON.stringify(value) === JSON.stringify(fallback);
    if (value !== undefined && (name in stored || !isDefault)) merged[name] = value;
  }
  return Buffer.from(JSON.stringify(merged));
}

/**
 * A field that `fields` leaves out keeps its value from `previous`, and so does each field that this release
 * does not know.
 *
 * @throws OperationError if the result would be invalid, or `previous` has a later version.
 */
export function encodeDefinition(fields: Partial<Definition>, previous?: Uint8Array): Uint8Array {
  try {
    const bytes = encode(fields, storedFields(previous));
    const parsed = parseDefinition(bytes);
    if ("problem" in parsed) throw new FormatError(parsed.problem);
    return bytes;
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    throw new OperationError(`the definition is invalid: ${error.message}`);
  }
}
