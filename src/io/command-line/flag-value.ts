// Parses and prints each kind of flag value. The errors are those of Go's strconv and time.
import {
  durationProblem,
  formatDuration,
  parseDuration,
  parseInteger,
  quoteText,
} from "../../base/index.ts";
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
      return parseInteger(text, "int64");
    case "uint64":
      return parseInteger(text, "uint64");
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
