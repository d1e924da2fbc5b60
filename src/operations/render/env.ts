// Writes the part of the .env syntax that Node's dotenv, python-dotenv and our import all read alike.
// A shell that sources the file expands nothing in it.
import { refuse } from "./settings.ts";
import type { Variable } from "./variables.ts";

export const envText = (variables: readonly Variable[]): string =>
  variables.map((variable) => `${variable.name}=${quotedValue(variable)}\n`).join("");

function quotedValue(variable: Variable): string {
  const { value } = variable;
  if (/^[\w./:@,+%-]*$/.test(value)) return value;
  // An import takes this for the start of a second file, and drops the mark.
  if (value.includes("\n\uFEFF"))
    refuse(
      variable,
      "has a byte order mark after a line break, which a .env file cannot represent",
    );
  // Even in single quotes, some parsers treat a backslash before a backslash or a quote as an escape.
  if (!/['\r]|\\(?:\\|$)/.test(value)) return `'${value}'`;
  if (!/["\\$`]/.test(value)) return `"${value.replaceAll("\r", "\\r")}"`;
  return refuse(
    variable,
    "has a value whose quotes or backslashes .env parsers would read differently. " +
      "Use another format, or quorate run",
  );
}
