// Shell completion by cobra's protocol, so scripts made for Go's tools also work. `__complete WORD…
// LAST` prints one choice per line, with a tab and its description. The last line is `:` and a numeric
// directive for the shell.
import type { Command, ProcessIo } from "./command.ts";
import { UsageError } from "./exit-error.ts";
import { findCommand } from "./find-command.ts";
import type { Flag } from "./flag.ts";
import { type FlagSet, parseArguments, type ParsedArguments } from "./flag-set.ts";
import { readValue } from "./flag-value.ts";

/** The three of cobra's ShellCompDirective bits that these programs use. */
const directives = { withFiles: 0, withoutFiles: 4, withDirectories: 16 } as const;
const names: Readonly<Record<number, string>> = {
  0: "ShellCompDirectiveDefault",
  4: "ShellCompDirectiveNoFileComp",
  16: "ShellCompDirectiveFilterDirs",
};

interface Completion {
  readonly choices: readonly string[];
  readonly directive: number;
  readonly error?: string;
}

export function answerCompletion(
  root: Command,
  words: readonly string[],
  { out, err, environment, ...asked }: ProcessIo & { readonly isPlain: boolean },
): number {
  if (words.length === 0) {
    err("Error: requires at least 1 arg(s), only received 0\n");
    return 1;
  }
  const { choices, directive, error } = complete(root, words.slice(0, -1), words.at(-1)!);
  if (error !== undefined) err(`[Debug] [Error] ${error}\n`);
  const setting = (name: string): string => environment[`${name}_COMPLETION_DESCRIPTIONS`] ?? "";
  const described = readValue("bool", setting(root.name.toUpperCase()) || setting("COBRA"));
  const isPlain = asked.isPlain || (described.error === undefined && described.value === false);
  for (const choice of choices) {
    const [line = ""] = (isPlain ? choice.split("\t", 1)[0]! : choice).split("\n", 1);
    out(`${line.trim()}\n`);
  }
  out(`:${directive}\n`);
  err(`Completion ended with directive: ${names[directive]}\n`);
  return 0;
}

function complete(root: Command, before: readonly string[], last: string): Completion {
  const { command, rest, error } = findCommand(root, before);
  if (error !== undefined) {
    const words = before.join(" ");
    return failed(`unable to find a command for arguments: [${words}]`);
  }
  command.addHelpFlag();
  const { flags } = command;
  const asked = currentFlag(flags, rest, last);
  let parsed: ParsedArguments;
  try {
    parsed = parseArguments(flags, asked.before);
  } catch (failure) {
    if (!(failure instanceof UsageError)) throw failure;
    return failed(`Error while parsing flags from args [${rest.join(" ")}]: ${failure.message}`);
  }
  const isAmongFlags = parsed.countAtDash === undefined;
  if (asked.unknown !== undefined && isAmongFlags) {
    return failed(`Subcommand '${command.name}' does not support flag '${asked.unknown}'`);
  }
  if (flags.isChanged("help")) return { choices: [], directive: directives.withoutFiles };
  if (asked.flag !== undefined && isAmongFlags) return completeValue(asked.flag);
  if (asked.flag === undefined && isAmongFlags && /^-[^=]*$/.test(last)) {
    return { choices: flagNames(command, last), directive: directives.withoutFiles };
  }
  return completeArgument(command, parsed.positional, last);
}

const failed = (error: string): Completion => ({
  choices: [],
  directive: directives.withFiles,
  error,
});

interface CurrentFlag {
  /** The flag whose value is being written. */
  readonly flag?: Flag;
  readonly unknown?: string;
  readonly before: readonly string[];
}

function currentFlag(flags: FlagSet, before: readonly string[], last: string): CurrentFlag {
  const find = (name: string): Flag | undefined =>
    (name.length === 1 ? flags.byShorthand(name) : undefined) ?? flags.get(name);
  const inline = /^(?:--([^=]+)|-[^-=]*([^-=]))=/.exec(last);
  if (inline !== null) {
    const name = inline[1] ?? inline[2]!;
    const flag = find(name);
    return flag === undefined ? { unknown: name, before } : { flag, before };
  }
  const previous = /^(?:--([^=]+)|-[^-=]*([^-=]))$/.exec(before.at(-1) ?? "");
  if (previous === null || last.startsWith("-")) return { before };
  const name = previous[1] ?? previous[2]!;
  const flag = find(name);
  if (flag === undefined) return { unknown: name, before };
  return flag.impliedValue === undefined ? { flag, before: before.slice(0, -1) } : { before };
}

function completeValue({ spec: { completions } }: Flag): Completion {
  if (completions === "directories") return { choices: [], directive: directives.withDirectories };
  const choices = typeof completions === "object" ? completions : [];
  return { choices, directive: directives.withFiles };
}

/** While required flags are missing, only they are offered. */
function flagNames(command: Command, prefix: string): readonly string[] {
  const required = requiredFlags(command, prefix);
  if (required.length > 0) return required;
  return allFlags(command)
    .filter((flag) => !flag.isChanged || flag.spec.kind === "stringSlice")
    .flatMap((flag) => spellings(flag, prefix));
}

const allFlags = (command: Command): Flag[] => [...command.inheritedFlags, ...command.localFlags];

const requiredFlags = (command: Command, prefix: string): string[] =>
  allFlags(command)
    .filter((flag) => flag.spec.required === true && !flag.isChanged)
    .flatMap((flag) => spellings(flag, prefix));

function spellings(flag: Flag, prefix: string): string[] {
  if (flag.spec.hidden === true) return [];
  const { shorthand } = flag.spec;
  return [`--${flag.name}`, ...(shorthand === undefined ? [] : [`-${shorthand}`])]
    .filter((name) => name.startsWith(prefix))
    .map((name) => `${name}\t${flag.spec.usage}`);
}

function completeArgument(command: Command, given: readonly string[], prefix: string): Completion {
  if (command === command.root.helpCommand) {
    const { command: topic, error } = findCommand(command.root, given);
    const choices = error === undefined ? commandNames(topic, prefix) : [];
    return { choices, directive: directives.withoutFiles };
  }
  const choices: string[] = [];
  let directive: number = directives.withFiles;
  if (given.length === 0 && !command.hasOwnFlagChanged) {
    choices.push(...commandNames(command, prefix));
    if (command.commands.length > 0) directive = directives.withoutFiles;
  }
  choices.push(...requiredFlags(command, prefix));
  const words = command.spec.argumentCompletions;
  if (words === undefined) return { choices, directive };
  if (given.length > 0) return { choices, directive };
  choices.push(...words.filter((word) => word.startsWith(prefix)));
  return { choices, directive: directives.withoutFiles };
}

const commandNames = (parent: Command, prefix: string): string[] =>
  parent.sortedCommands
    .filter((child) => child.isAvailable || child === parent.helpCommand)
    .filter((child) => child.name.startsWith(prefix))
    .map((child) => `${child.name}\t${child.spec.short}`);
