// Writes variables to a file. The format `env` is the part of the .env syntax that dotenv, dotenv-expand,
// python-dotenv, Node and a shell all read alike. `plain-env` is for kubectl and docker run, which keep quotes.
import { OperationError } from "../../connection/index.ts";
import {
  type Layer,
  memoized,
  orderedByReferences,
  quotedKeys,
  referencesIn,
  refuse,
} from "../../settings/index.ts";
import { isRuntimeVariable } from "./runtime-variables.ts";
import {
  allowedVariables,
  expansion,
  expansionSection,
  type Variable,
  type VariableOptions,
} from "./variables.ts";

export interface EnvOptions extends VariableOptions {
  /** The runtime variables, such as PATH, that may be written. A name in `allowed` may be too. */
  readonly allowedRuntime?: readonly string[];
  /** A .env file gets no value that a reader could expand or run. Default: true. */
  readonly refusesExpansion?: boolean;
}

interface Rendered {
  readonly content: Uint8Array;
  readonly notes: string[];
}

/** Go's bufio.Scanner ends at a longer line, and kubectl does not notice. */
const plainLineBytesMax = 64 * 1024;

function variablesToWrite(layers: readonly Layer[], options: EnvOptions) {
  const { allowed, allowedRuntime = [] } = options;
  const { variables, notes } = allowedVariables(layers, options);
  if (variables.length === 0 && layers.some((layer) => layer.length > 0))
    throw new OperationError(
      `no key matches --allow ${allowed.join(",")}, so the file would be empty`,
    );
  const runtime = variables.filter(
    ({ name }) => isRuntimeVariable(name) && ![...allowed, ...allowedRuntime].includes(name),
  );
  if (runtime.length === 0) return { variables, notes };
  const names = runtime.map(({ name }) => name).join(",");
  throw new OperationError(
    `${quotedKeys(runtime)} would set ${names}, which can make a program run other code. ` +
      `If that is intended, render with --allow-runtime ${names}`,
  );
}

const lineOf = memoized((variable: Variable) => `${variable.name}=${quotedValue(variable)}\n`);

export function renderEnv(layers: readonly Layer[], options: EnvOptions): Rendered {
  const { variables, notes } = variablesToWrite(layers, options);
  const expandable = variables.filter(({ value }) => expansion.test(value));
  if (expandable.length > 0 && options.refusesExpansion !== false)
    throw new OperationError(
      `some .env readers would expand or run a $ in ${quotedKeys(expandable)}. If yours does not, or should, ` +
        `set "refuseExpansion": false with quorate app edit --definition. Without an application, give quorate render ` +
        `--refuse-expansion=false. See ${expansionSection}`,
    );
  const ordered = orderedByReferences(variables);
  const lines = ordered.map((variable) => lineOf(variable));
  return { content: Buffer.from(lines.join("")), notes: [...notes, ...referenceNotes(ordered)] };
}

export function renderPlainEnv(layers: readonly Layer[], options: EnvOptions): Rendered {
  const { variables, notes } = variablesToWrite(layers, options);
  const lines = variables.map((variable) => {
    const line = `${variable.name}=${variable.value}\n`;
    if (/[\r\n]/.test(variable.value))
      refuse(variable, "has a line break, which the format plain-env cannot represent");
    if (Buffer.byteLength(line) > plainLineBytesMax)
      refuse(variable, "needs a line of more than 64 KiB, which kubectl and docker cannot read");
    return line;
  });
  return { content: Buffer.from(lines.join("")), notes };
}

/** The notes do not quote the name in a reference, which may be part of a password. */
function referenceNotes(ordered: readonly Variable[]): string[] {
  if (ordered.every(({ value }) => referencesIn(value).length === 0)) return [];
  const written = new Map<string, Variable>();
  const referring: Variable[] = [];
  const unresolved: Variable[] = [];
  const overridden: Variable[] = [];
  for (const variable of ordered) {
    const targets = referencesIn(variable.value).map((name) => written.get(name));
    written.set(variable.name, variable);
    if (targets.length > 0) referring.push(variable);
    if (targets.includes(undefined)) unresolved.push(variable);
    if (targets.some((target) => target !== undefined && target.layer > variable.layer))
      overridden.push(variable);
  }
  const noteOf = (text: string, variables: readonly Variable[]): string[] =>
    variables.length === 0 ? [] : [`${text}: ${quotedKeys(variables)}`];
  return [
    ...noteOf(
      "python-dotenv expands ${NAME} unless interpolate=False. A shell does not, because of the single quotes in",
      referring,
    ),
    ...noteOf(
      "these keys refer to a variable that is missing or part of a cycle, so only the environment can supply it",
      unresolved,
    ),
    ...noteOf("these keys refer to a variable that gets its value from a later prefix", overridden),
  ];
}

function quotedValue(variable: Variable): string {
  const { value } = variable;
  if (/^[\w./:@,+%-]*$/.test(value)) return value;
  // An import takes this for the start of a second file, and drops the mark.
  if (value.includes("\n\uFEFF"))
    refuse(
      variable,
      "has a byte order mark after a line break, which a .env file cannot represent",
    );
  if (value.includes("\r"))
    refuse(
      variable,
      "has a carriage return, which .env readers disagree about. Store it with LF line endings, or use quorate run",
    );
  // Even in single quotes, some parsers treat a backslash before a backslash or a quote as an escape.
  if (!/'|\\(?:\\|$)/.test(value)) return `'${value}'`;
  if (!/["\\$`]/.test(value)) return `"${value}"`;
  return refuse(
    variable,
    "has a value whose quotes or backslashes .env parsers would read differently. " +
      "Use another format, or quorate run",
  );
}
