// Parses and prints each kind of flag value. The errors are those of Go's strconv and time.
import { durationProblem, formatDuration, parseDuration, quoteText } from "../../base/index.ts";
import { readCsvRecord, writeCsvRecord } from "./csv-record.ts";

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
