// Parses and prints each kind of flag value. The errors are those of Go's strconv and time.
import {
  durationProblem,
  encodeUtf8,
  formatDuration,
  parseDuration,
  quoteText,
} from "../../base/index.ts";

export type FlagKind = "bool" | "string" | "int" | "int64" | "uint64" | "duration" | "stringSlice";
export type FlagValue = boolean | string | bigint | number | readonly string[];

/** A parse result. Go sets a flag to `value` even where it reports an error. */
export interface Reading {
  readonly value: FlagValue;
  readonly error?: string;
}

const trueWords = /^(?:1|t|T|true|TRUE|True)$/;
const falseWords = /^(?:0|f|F|false|FALSE|False)$/;

function readBool(text: string): Reading {
  const value = trueWords.test(text);
  if (value || falseWords.test(text)) return { value };
  return { value: false, error: `strconv.ParseBool: parsing ${quoteText(text)}: invalid syntax` };
}

const integer = /^(?:0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO]?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/;

/** An integer as Go's `strconv.ParseInt(text, 0, 64)` reads it: 0x, 0b, 0o, and a leading 0 is octal. */
function readInteger(text: string, range: IntegerRange): Reading {
  const failed = (why: string): string =>
    `strconv.${range.name}: parsing ${quoteText(text)}: ${why}`;
  const [, sign = "", digits = ""] = /^([-+]?)(.*)$/s.exec(text) ?? [];
  if (!integer.test(digits) || (sign !== "" && range.least === 0n)) {
    return { value: 0n, error: failed("invalid syntax") };
  }
  const plain = digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o");
  const value = sign === "-" ? -BigInt(plain) : BigInt(plain);
  if (value >= range.least && value <= range.most) return { value };
  return { value: value < 0n ? range.least : range.most, error: failed("value out of range") };
}

interface IntegerRange {
  readonly name: "ParseInt" | "ParseUint";
  readonly least: bigint;
  readonly most: bigint;
}
const signed: IntegerRange = { name: "ParseInt", least: -(2n ** 63n), most: 2n ** 63n - 1n };
const unsigned: IntegerRange = { name: "ParseUint", least: 0n, most: 2n ** 64n - 1n };

function readDuration(text: string): Reading {
  const value = parseDuration(text);
  return value === undefined
    ? { value: 0, error: `time: ${durationProblem(text, quoteText)}` }
    : { value };
}

export function readValue(kind: FlagKind, text: string): Reading {
  switch (kind) {
    case "bool":
      return readBool(text);
    case "string":
      return { value: text };
    case "int":
    case "int64":
      return readInteger(text, signed);
    case "uint64":
      return readInteger(text, unsigned);
    case "duration":
      return readDuration(text);
    case "stringSlice":
      return readCsvRecord(text);
  }
}

export function printValue(value: FlagValue): string {
  if (typeof value === "number") return formatDuration(value);
  if (typeof value === "object") return `[${writeCsvRecord(value)}]`;
  return String(value);
}

/** Help leaves out a default that is the zero value of its kind. */
export const isZeroValue = (value: FlagValue): boolean =>
  value === false || value === "" || value === 0 || value === 0n || printValue(value) === "[]";

/** The word help texts print for a value of this kind. */
export const kindNames: Readonly<Record<FlagKind, string>> = {
  bool: "",
  string: "string",
  int: "int",
  int64: "int",
  uint64: "uint",
  duration: "duration",
  stringSlice: "strings",
};

// A flag with several values holds them as one CSV record. It is read and written as by Go's
// encoding/csv, with the same errors.
/** Reads the first record; the empty text has no values. */
function readCsvRecord(text: string): { value: readonly string[]; error?: string } {
  if (text === "") return { value: [] };
  let rest = text.replace(/^(?:\r?\n)+/, "");
  if (rest === "") return { value: [], error: "EOF" };
  const values: string[] = [];
  for (;;) {
    const quoted = rest.startsWith('"');
    const field = quoted ? /^"((?:[^"]|"")*)("?)/.exec(rest)! : /^([^,\n]*)/.exec(rest)!;
    const bare = quoted ? -1 : field[0].indexOf('"');
    const after = rest.slice(field[0].length).replace(/^\r(?=\n|$)/, "");
    if (bare >= 0)
      return { value: [], error: problem(text, rest, bare, 'bare " in non-quoted-field') };
    if (quoted && (field[2] === "" || !/^(?:[,\n]|$)/.test(after))) {
      const at = field[2] === "" ? field[0].length : field[0].length - 1;
      return {
        value: [],
        error: problem(text, rest, at, 'extraneous or missing " in quoted-field'),
      };
    }
    const value = field[1] ?? "";
    values.push(
      quoted ? value.replaceAll('""', '"').replaceAll("\r\n", "\n") : value.replace(/\r$/, ""),
    );
    if (!after.startsWith(",")) return { value: values };
    rest = after.slice(1);
  }
}

/** Lines and columns count from one, and columns count bytes. */
function problem(text: string, rest: string, at: number, what: string): string {
  const before = text.slice(0, text.length - rest.length + at);
  const lines = before.split("\n");
  const column = encodeUtf8(lines.at(-1) ?? "").length + 1;
  const message = `parse error on line ${lines.length}, column ${column}: ${what}`;
  return lines.length === 1 ? message : `record on line 1; ${message}`;
}

function writeCsvRecord(values: readonly string[]): string {
  if (values.length === 1 && values[0] === "") return '""';
  return values.map((value) => (needsQuotes(value) ? quotedField(value) : value)).join(",");
}

const needsQuotes = (value: string): boolean =>
  value === String.raw`\.` || /[",\r\n]|^\s/.test(value);
const quotedField = (value: string): string => `"${value.replaceAll('"', '""')}"`;
