// One result in the format that --write-out asks for.
import { type Call, ExitError } from "../../command-line/index.ts";
import { tableText } from "../../printing/index.ts";
import { exitBadFeature } from "./exit-codes.ts";

type Value = number | string;

/** A result, with the field names that each format uses. */
export interface Result {
  readonly json: Readonly<Record<string, Value>>;
  readonly fields: Readonly<Record<string, Value>>;
  /** The columns of `table`. `simple` prints only their values. */
  readonly columns: Readonly<Record<string, Value>>;
}

export type Print = (result: Result) => void;

const formats: Readonly<Record<string, (result: Result) => string>> = {
  simple: ({ columns }) => `${Object.values(columns).join(", ")}\n`,
  json: ({ json }) => `${JSON.stringify(json)}\n`,
  fields: ({ fields }) =>
    Object.entries(fields)
      .map(([name, value]) => `"${name}" : ${value}\n`)
      .join(""),
  table: ({ columns }) => tableText(Object.keys(columns), [Object.values(columns).map(String)]),
  protobuf: () => {
    throw new ExitError(exitBadFeature, "protobuf not supported as output format");
  },
};

/** Throws at once when there is no such format. */
export function printerOf({ flags, out }: Call): Print {
  const format = formats[flags.string("write-out")];
  if (format === undefined) throw new ExitError(exitBadFeature, "unsupported output format");
  return (result) => out(format(result));
}
