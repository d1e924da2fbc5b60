// Writes the part of the .env syntax that Node's dotenv, python-dotenv and our import all read alike.
// A shell that sources the file expands nothing in it.
import { OperationError } from "../../connection/index.ts";
import {
  type Layer,
  orderedByReferences,
  quotedKeys,
  referencesIn,
  refuse,
} from "../../settings/index.ts";
import {
  allowedVariables,
  expansion,
  expansionSection,
  type Variable,
  type VariableOptions,
} from "./variables.ts";

export function renderEnv(
  layers: readonly Layer[],
  options: VariableOptions & { readonly refusesExpansion?: boolean },
): { content: Uint8Array; notes: string[] } {
  const { variables, notes } = allowedVariables(layers, options);
  if (variables.length === 0 && layers.some((layer) => layer.length > 0))
    throw new OperationError(
      `no key matches --allow ${options.allowed.join(",")}, so the file would be empty`,
    );
  const expandable = variables.filter(({ value }) => expansion.test(value));
  if (expandable.length > 0 && options.refusesExpansion === true)
    throw new OperationError(
      `--refuse-expansion forbids a $ that some .env readers would expand or run, as in ${quotedKeys(expandable)}. ` +
        `See ${expansionSection}`,
    );
  for (const variable of expandable)
    notes.push(
      `${quotedKeys([variable])} contains a $ that Next.js or dotenv-expand would expand despite the quotes, ` +
        `and dotenv-expand runs $(...) as a command. For these readers and quorate run, see ${expansionSection}`,
    );
  const ordered = orderedByReferences(variables);
  const lines = ordered.map((variable) => `${variable.name}=${quotedValue(variable)}\n`);
  return { content: Buffer.from(lines.join("")), notes: [...notes, ...referenceNotes(ordered)] };
}

/** The notes do not quote the name in a reference, which may be part of a password. */
function referenceNotes(ordered: readonly Variable[]): string[] {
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
  // Even in single quotes, some parsers treat a backslash before a backslash or a quote as an escape.
  if (!/['\r]|\\(?:\\|$)/.test(value)) return `'${value}'`;
  if (!/["\\$`]/.test(value)) return `"${value.replaceAll("\r", "\\r")}"`;
  return refuse(
    variable,
    "has a value whose quotes or backslashes .env parsers would read differently. " +
      "Use another format, or quorate run",
  );
}
