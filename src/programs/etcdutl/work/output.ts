// Prints a command's result in the format of --write-out, and turns its failure into an exit code.
import { EtcdError } from "../../../core/errors/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { tableText } from "../../../terminal/printing/index.ts";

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

/** The exit codes of etcdutl (pkg/cobrautl/error.go). */
const exitBadFeature = 4;
export const exitBadArguments = 128;

/** Runs `work`. An error that a file, the disk or a flag caused becomes exit code 1 with its message. */
export async function exitOnFailure<Result>(
  work: () => Promise<Result>,
  prefix = "",
): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Error) || error instanceof ExitError || isBug(error)) throw error;
    const reason =
      error instanceof EtcdError ? error.message.replace("etcdserver: ", "") : error.message;
    throw new ExitError(1, prefix === "" ? reason : `${prefix} (${reason})`);
  }
}

/** Such errors are bugs, and are rethrown with their stack. */
const isBug = (error: Error): boolean => error instanceof TypeError || error instanceof RangeError;
