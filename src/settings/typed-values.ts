// A setting's value is its stored text, read as its type. `render`, the client, the console and the
// check all get it from `jsonValueOf`.
import { compactJson, isList, isTypedValue } from "./value-types.ts";

/** The types of JSON, by their names in JSON Schema. Every text can be a string, so that comes last. */
export const valueTypes = ["null", "boolean", "number", "array", "object", "string"] as const;
export type ValueType = (typeof valueTypes)[number];

/** For messages. */
export const typeNames: Readonly<Record<ValueType, string>> = {
  null: "null",
  boolean: "a boolean",
  number: "a number",
  array: "a list",
  object: "a map",
  string: "text",
};

export interface TypedText {
  readonly text: string;
  /** Without a type, or with one that the text cannot be read as, the spelling decides. */
  readonly type?: ValueType | undefined;
}

/** Converting an integer from another base takes quadratic time. */
const radixDigitsMax = 1000;

/** Reads the spellings of JSON, YAML and TOML. A fraction stays a fraction, and no digit is lost. */
function numberJson(text: string): string | undefined {
  const match = /^([-+]?)(\.?\d[\w.+-]*)$/.exec(text);
  if (match === null) return undefined;
  const sign = match[1] === "-" ? "-" : "";
  const digits = match[2]!.replaceAll("_", "").replace(/^0(?=[0-7]+$)/, "0o");
  if (/^0(?:x[\da-fA-F]+|o[0-7]+|b[01]+)$/.test(digits))
    return digits.length > radixDigitsMax ? undefined : sign + String(BigInt(digits));
  const parts = /^(\d*)(\.\d*)?([eE][-+]?\d+)?$/.exec(digits);
  if (parts === null) return undefined;
  const [, whole = "", fraction = "", exponent = ""] = parts;
  return sign + (whole.replace(/^0+/, "") || "0") + (fraction === "." ? ".0" : fraction) + exponent;
}

function booleanJson(text: string): string | undefined {
  if (/^(?:true|yes|y|on)$/i.test(text)) return "true";
  return /^(?:false|no|n|off)$/i.test(text) ? "false" : undefined;
}

function isMap(text: string): boolean {
  try {
    return text.trimStart().startsWith("{") && JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

const readers: Readonly<Record<ValueType, (text: string) => string | undefined>> = {
  null: (text) => (/^(?:|~|null)$/i.test(text) ? "null" : undefined),
  boolean: booleanJson,
  number: numberJson,
  array: (text) => (isList(text) ? compactJson(text) : undefined),
  object: (text) => (isMap(text) ? compactJson(text) : undefined),
  string: (text) => JSON.stringify(text),
};

/** Returns the value as JSON, or undefined if the text cannot be read as this type. */
export const readAs = (text: string, type: ValueType): string | undefined => readers[type](text);

/**
 * Returns the types that a writer may give a text without being told to. Some programs read 010 as eight
 * and others as ten, so only a file's own syntax or an explicit choice makes it a number.
 */
export const possibleTypesOf = (text: string): ValueType[] =>
  valueTypes.filter(
    (type) => readAs(text, type) !== undefined && !(type === "number" && /^[-+]?0[\d_]/.test(text)),
  );

/** Returns the type of the value that every reader gets. */
export function typeOf({ text, type }: TypedText): ValueType {
  if (type !== undefined && readAs(text, type) !== undefined) return type;
  if (!isTypedValue(text)) return "string";
  return valueTypes.find((each) => readAs(text, each) !== undefined)!;
}

/** Returns the value that every reader gets, as compact JSON. */
export const jsonValueOf = ({ text, type }: TypedText): string =>
  (type && readAs(text, type)) ?? (isTypedValue(text) ? text : JSON.stringify(text));

/**
 * Returns the type that a writer gives a value, if a schema allows only `allowed`. The type changes only
 * if the schema excludes it, so a value that is merely out of range does not pass as something else.
 */
export function typeForSchema(typed: TypedText, allowed: readonly ValueType[]): ValueType {
  const own = typeOf(typed);
  // Whoever enters null for a nullable text does not mean the word.
  const isNullable = allowed.includes("null") && allowed.length < valueTypes.length;
  if (isNullable && typed.type === undefined && typed.text === "null") return "null";
  // The text of a list or map is not the spelling of whoever declared it as one.
  if (allowed.includes(own) || typed.type === "array" || typed.type === "object") return own;
  return possibleTypesOf(typed.text).find((type) => allowed.includes(type)) ?? own;
}

/**
 * Returns the types that the schemas allow for a key, or for the item or member inside its value that
 * `inner` leads to. It returns undefined if all readers take the value as text, so it needs no type.
 */
export type AllowedTypes = (
  key: Uint8Array,
  inner: readonly (string | number)[],
  /** The value, if it is known. An enumeration may list it with only one of its types. */
  text?: string,
) => readonly ValueType[] | undefined;
