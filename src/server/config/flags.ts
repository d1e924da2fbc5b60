// Parses the command line and the environment by the rules of Go's package flag and etcd's pkg/flags. A
// flag has one dash or two, and its value follows `=` or is the next argument. ETCD_NAME stands for
// --name, and giving both is fatal.
import {
  editDistance,
  flagOfVariable,
  parseDuration,
  parseInteger,
  variableOfFlag,
} from "../../base/index.ts";
import { type FlagSpec, flagTable } from "./flag-table.ts";
import { type OldSetting, oldSpecOf, removedFeatureOf, successors } from "./old-names.ts";

/** A usage error, printed verbatim. The exit code is 2 for parse errors and 1 for later ones. */
export class UsageError extends Error {
  readonly exitCode: number;
  constructor(message: string, exitCode: number) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** A flag and its environment variable are both set. etcd logs the variable's name as a field. */
export class ShadowedVariable extends UsageError {
  readonly variable: string;
  constructor(variable: string, name: string) {
    super(
      `conflicting environment variable "${variable}" is shadowed by corresponding command-line ` +
        `flag "${name}" (either unset environment variable or disable flag))`,
      1,
    );
    this.variable = variable;
  }
}

export interface FlagValues {
  readonly text: ReadonlyMap<string, string>;
  /** Names given on the command line or in the environment. */
  readonly given: ReadonlySet<string>;
  /** Settings under their names of etcd 3.5 or 3.6. `text` and `given` do not include them. */
  readonly old: readonly OldSetting[];
  readonly unknownVariables: readonly string[];
  /** The name and value of each environment variable that was used. */
  readonly usedVariables: readonly (readonly [name: string, value: string])[];
  readonly help: boolean;
  /** The values come from a configuration file, which is checked less strictly. */
  readonly isFile: boolean;
}

export function parseFlags(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): FlagValues {
  const text = new Map<string, string>();
  for (const spec of flagTable.values()) text.set(spec.name, spec.initial);
  const line = parseArguments(argv);
  const given = new Set<string>();
  const old: OldSetting[] = [];
  for (const [name, value] of line.values) {
    if (successors.has(name)) old.push({ name, source: "flag", value });
    else {
      text.set(name, value);
      given.add(name);
    }
  }
  const unknownVariables: string[] = [];
  const usedVariables: [string, string][] = [];
  const found = {
    text,
    given,
    old,
    unknownVariables,
    usedVariables,
    help: line.help,
    isFile: false,
  };
  const file = line.values.get("config-file") || environment["ETCD_CONFIG_FILE"] || "";
  text.set("config-file", file);
  // A configuration file overrides flags and variables, so they cannot conflict.
  if (file !== "") return found;
  for (const [variable, value] of Object.entries(environment)) {
    if (value === undefined || !variable.startsWith("ETCD_") || isOurVariable(variable)) continue;
    const name = flagOfVariable(variable);
    const spec = flagTable.get(name);
    if (successors.has(name)) {
      if (value !== "") old.push({ name, source: "variable", value: oldValueOf(name, value) });
      continue;
    }
    if (spec === undefined || name === "version") {
      unknownVariables.push(`${variable}=${value}`);
      continue;
    }
    if (line.values.has(name)) throw new ShadowedVariable(variable, name);
    if (value === "") continue;
    usedVariables.push([variable, value]);
    if (spec.ignored) continue;
    text.set(
      name,
      checked(spec, value, (why) => badVariable(variable, value, why)),
    );
    given.add(name);
  }
  return found;
}

function oldValueOf(name: string, value: string): string | undefined {
  try {
    return checked(oldSpecOf(name)!, value, (why) => new UsageError(why, 1));
  } catch {
    return undefined;
  }
}

/** Variables that the process reads itself, and that belong to no flag. */
const isOurVariable = (name: string): boolean =>
  /^ETCD_(?:UNSUPPORTED_ARCH|VERIFY|ROOT_PASSWORD|ROOT_PASSWORD_FILE)$/.test(name);

const badVariable = (variable: string, value: string, why: string): UsageError =>
  new UsageError(`invalid value "${value}" for ${variable}: ${why}`, 1);

/** The error for a bad value, worded according to its source. */
export function refused(values: FlagValues, name: string, value: string, why: string): UsageError {
  const variable = variableOfFlag(name);
  const isVariable = values.usedVariables.some(([used]) => used === variable);
  return isVariable ? badVariable(variable, value, why) : badFlag(name, value, why);
}

function parseArguments(argv: readonly string[]): { values: Map<string, string>; help: boolean } {
  const values = new Map<string, string>();
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at]!;
    const [, dashes, name = "", equals, inline = ""] =
      /^(--?)([^=]*)(=)?([\s\S]*)$/.exec(argument) ?? [];
    if (dashes === undefined || argument === "-") {
      throw new UsageError(`${JSON.stringify(argument)} is not a valid flag`, 1);
    }
    if (argument === "--") {
      if (argv[at + 1] === undefined) break;
      throw new UsageError(`${JSON.stringify(argv[at + 1])} is not a valid flag`, 1);
    }
    if (name === "" || name.startsWith("-"))
      throw new UsageError(`bad flag syntax: ${argument}`, 2);
    if (name === "h" || name === "help") return { values, help: true };
    const spec = flagTable.get(name) ?? oldSpecOf(name);
    if (spec === undefined) throw unknownFlag(name);
    let value = inline;
    if (equals === undefined) {
      if (spec.kind === "bool" || (spec.ignored && argv[at + 1]?.startsWith("-") !== false)) {
        value = "true";
      } else {
        const next = argv[++at];
        if (next === undefined) throw new UsageError(`flag needs an argument: -${name}`, 2);
        value = next;
      }
    }
    const kept = checked(spec, value, (why) => badFlag(name, value, why));
    const gone = successors.has(name) && removedFeatureOf({ name, source: "flag", value: kept });
    if (gone) throw unknownFlag(name, `etcd 3.7 has no ${gone}: remove the flag`);
    const before = name === "feature-gates" ? values.get(name) : undefined;
    values.set(name, before === undefined ? kept : `${before},${kept}`);
  }
  return { values, help: false };
}

function badFlag(name: string, value: string, why: string): UsageError {
  const isBool = flagTable.get(name)?.kind === "bool";
  const what = isBool
    ? `invalid boolean value "${value}" for -`
    : `invalid value "${value}" for flag -`;
  return new UsageError(`${what}${name}: ${why}`, 2);
}

function unknownFlag(name: string, advice = retiredFlag(name)): UsageError {
  const nearest = nearestFlag(name);
  const hint = advice ?? (nearest && `did you mean --${nearest}?`);
  const behind = hint === undefined ? "" : `\n${hint}`;
  return new UsageError(`flag provided but not defined: -${name}${behind}`, 2);
}

/** Returns the normalized value, or throws the error that `fail` builds from Go's reason. */
function checked(spec: FlagSpec, value: string, fail: (why: string) => UsageError): string {
  if (spec.ignored) return value;
  switch (spec.kind) {
    case "bool":
      if (/^(1|t|T|TRUE|true|True)$/.test(value)) return "true";
      if (/^(0|f|F|FALSE|false|False)$/.test(value)) return "false";
      throw fail("parse error");
    case "uint":
    case "int":
      return integerOf(spec, value, fail);
    case "duration":
      if (parseDuration(value) === undefined) throw fail("parse error");
      return value;
    case "string":
      if (spec.choices?.includes(value) === false) throw fail("invalid value");
      return value;
    case "strings":
      for (const one of spec.choices === undefined ? [] : value.split(",")) {
        if (!spec.choices?.includes(one)) throw fail(`invalid value "${one}"`);
      }
      return value;
    case "urls":
      return value;
    default:
      return spec.kind satisfies never;
  }
}

function integerOf(spec: FlagSpec, text: string, fail: (why: string) => UsageError): string {
  // The one flag with a type of etcd's own, which reports strconv's error as it is.
  const is32Bit = spec.name === "max-concurrent-streams";
  const { value, error } = parseInteger(
    text,
    is32Bit ? "uint32" : spec.kind === "int" ? "int64" : "uint64",
  );
  if (error === undefined) return String(value);
  if (is32Bit) throw fail(error);
  throw fail(error.endsWith("out of range") ? "value out of range" : "parse error");
}

/** Returns the flag with the smallest edit distance, if it is close enough to be a typo. */
export function nearestFlag(name: string): string | undefined {
  let best: string | undefined;
  let bestEdits = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const spec of flagTable.values()) {
    if (spec.ignored) continue;
    const edits = editDistance(name, spec.name);
    if (edits < bestEdits) [best, bestEdits] = [spec.name, edits];
  }
  return best;
}

/** Flags that are refused, and their replacements. */
export const replacements: Readonly<Record<string, string>> = {
  discovery: "discovery-token and --discovery-endpoints",
  debug: "log-level=debug",
};

/** Advice for a flag that etcd has removed, or that other servers have; undefined for others. */
function retiredFlag(name: string): string | undefined {
  if (flagTable.has(`quorate-${name}`)) return `did you mean --quorate-${name}?`;
  if (["port", "host", "listen", "bind"].includes(name)) {
    return "set the address with --listen-client-urls=http://HOST:PORT and --advertise-client-urls";
  }
  const plain = name.replace(/^experimental-/, "");
  const replacement =
    replacements[name] ?? (plain !== name && flagTable.has(plain) ? plain : undefined);
  return replacement && `in etcd 3.7, use --${replacement} instead`;
}
