// A flag with several values holds them as one CSV record. It is read and written as by Go's
// encoding/csv, with the same errors.
import { encodeUtf8 } from "../../base/index.ts";

/** Reads the first record; the empty text has no values. */
export function readCsvRecord(text: string): { value: readonly string[]; error?: string } {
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

export function writeCsvRecord(values: readonly string[]): string {
  if (values.length === 1 && values[0] === "") return '""';
  return values.map((value) => (needsQuotes(value) ? quotedField(value) : value)).join(",");
}

const needsQuotes = (value: string): boolean =>
  value === String.raw`\.` || /[",\r\n]|^\s/.test(value);
const quotedField = (value: string): string => `"${value.replaceAll('"', '""')}"`;
