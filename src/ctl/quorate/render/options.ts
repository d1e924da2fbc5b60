// Reads and checks the command lines of render and run.
import { basename } from "node:path";
import { escapeForTerminal } from "../../../base/index.ts";
import {
  formatOfFile,
  renderFormats,
  type RenderOptions,
  type VariableOptions,
  whyUnsafe,
} from "../../../configuration/render/index.ts";
import { choiceOf } from "../arguments.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { hasVariables, lacksSeparator, type Source, whyNotGroup } from "../../../settings/index.ts";

export function wrongUsage(message: string): never {
  throw new ExitError(128, message);
}

export function sourcesOf(call: Call, keys: readonly string[], kind: Source["kind"]): Source[] {
  const optional = call.flags.strings("optional");
  const stray = optional.find((key) => !keys.includes(key));
  if (stray !== undefined)
    wrongUsage(
      `--optional names "${escapeForTerminal(stray)}", which is not among the arguments. Add it there too, after the prefixes that it overrides`,
    );
  // An unset shell variable must not select every key of the cluster.
  if (keys.includes("")) wrongUsage(`a ${kind} cannot be an empty string`);
  const open = keys.find(lacksSeparator);
  if (kind === "prefix" && open !== undefined) {
    const name = escapeForTerminal(open);
    wrongUsage(
      `the prefix "${name}" would also match "${name}2/". End it with a separator, as in "${name}/". ` +
        "For the value of one key, use render --format raw",
    );
  }
  return keys.map((key) => ({ kind, key, isOptional: optional.includes(key) }));
}

export function variableOptionsOf({ flags }: Call): VariableOptions {
  const options = {
    separator: flags.string("separator") || wrongUsage("--separator must not be empty"),
    allowed: flags.strings("allow").map((name) => name.trim()),
    envPrefix: flags.string("env-prefix"),
    keepsCase: flags.bool("keep-case"),
  };
  if (flags.isChanged("allow") && options.allowed.length === 0)
    wrongUsage("--allow requires at least one name");
  const why = whyUnsafe(options);
  return why === undefined ? options : wrongUsage(why);
}

export function renderOptionsOf(call: Call): RenderOptions {
  const { flags } = call;
  const output = flags.string("output");
  if (output === "-") wrongUsage("omit --output to write to standard output");
  const format =
    choiceOf(call, "format", renderFormats) ??
    formatOfFile(basename(output)) ??
    wrongUsage(
      "choose a --format: env, plain-env, properties, json, yaml or raw. " +
        "For any other kind of file, such as TOML, store the file as one value and use raw",
    );
  const refuseFlags = (names: readonly string[], needed: string): void => {
    const given = names.find((name) => flags.isChanged(name));
    if (given !== undefined) wrongUsage(`--${given} needs ${needed}`);
  };
  if (output === "") refuseFlags(["watch", "check", "reload", "mode"], "--output");
  if (!flags.isChanged("report")) refuseFlags(["no-record"], "--report");
  if (!flags.isChanged("report") || !flags.bool("watch"))
    refuseFlags(["canary"], "--watch and --report");
  const groupProblem = flags.isChanged("canary") && whyNotGroup(flags.string("canary"), "--canary");
  if (groupProblem) wrongUsage(groupProblem);
  if (format !== "env") refuseFlags(["refuse-expansion"], "the format env");
  if (!hasVariables(format))
    refuseFlags(
      ["allow", "allow-runtime", "env-prefix", "keep-case"],
      "the format env or plain-env",
    );
  if (flags.isChanged("mode") && !/^0?[0-7]{3}$/.test(flags.string("mode")))
    wrongUsage("--mode must be octal permissions, such as 0640");
  if (flags.durationMs("settle") < 0) wrongUsage("--settle cannot be negative");
  if (flags.durationMs("exec-timeout") <= 0) wrongUsage("--exec-timeout must be greater than 0");
  return {
    ...variableOptionsOf(call),
    format,
    isAllStrings: flags.bool("strings"),
    allowedRuntime: flags.strings("allow-runtime").map((name) => name.trim()),
    refusesExpansion: flags.bool("refuse-expansion"),
  };
}
