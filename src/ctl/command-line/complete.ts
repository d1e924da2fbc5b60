// Shell completion by cobra's protocol, so scripts made for Go's tools also work. `__complete WORD…
// LAST` prints one choice per line, with a tab and its description. The last line is `:` and a numeric
// directive for the shell.
import type { Command, Surroundings } from "./command.ts";
import { UsageError } from "./exit-error.ts";
import { findCommand } from "./find-command.ts";
import type { Flag } from "./flag.ts";
import { type FlagSet, parseArguments, type ParsedArguments } from "./flag-set.ts";
import { readValue } from "./flag-value.ts";

/** The numbers are cobra's: bits, of which these programs use three. */
const goOn = { withFiles: 0, withoutFiles: 4, withDirectories: 16 } as const;
const names: Readonly<Record<number, string>> = {
  0: "ShellCompDirectiveDefault",
  4: "ShellCompDirectiveNoFileComp",
  16: "ShellCompDirectiveFilterDirs",
};

interface Offer {
  readonly choices: readonly string[];
  readonly directive: number;
  readonly error?: string;
}

export function answerCompletion(
  root: Command,
  words: readonly string[],
  { out, err, environment, ...asked }: Surroundings & { readonly isPlain: boolean },
): number {
  if (words.length === 0) {
    err("Error: requires at least 1 arg(s), only received 0\n");
    return 1;
  }
  const { choices, directive, error } = offerFor(root, words.slice(0, -1), words.at(-1)!);
  if (error !== undefined) err(`[Debug] [Error] ${error}\n`);
  const wish = (name: string): string => environment[`${name}_COMPLETION_DESCRIPTIONS`] ?? "";
  const described = readValue("bool", wish(root.name.toUpperCase()) || wish("COBRA"));
  const isPlain = asked.isPlain || (described.error === undefined && described.value === false);
  for (const choice of choices) {
    const [line = ""] = (isPlain ? choice.split("\t", 1)[0]! : choice).split("\n", 1);
    out(`${line.trim()}\n`);
  }
  out(`:${directive}\n`);
  err(`Completion ended with directive: ${names[directive]}\n`);
  return 0;
}

function offerFor(root: Command, before: readonly string[], last: string): Offer {
  const { command, rest, error } = findCommand(root, before);
  if (error !== undefined) {
    const words = before.join(" ");
    return failed(`unable to find a command for arguments: [${words}]`);
  }
  command.addHelpFlag();
  const { flags } = command;
  const asked = flagAsked(flags, rest, last);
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
  if (flags.isChanged("help")) return { choices: [], directive: goOn.withoutFiles };
  if (asked.flag !== undefined && isAmongFlags) return offerValues(asked.flag);
  if (asked.flag === undefined && isAmongFlags && /^-[^=]*$/.test(last)) {
    return { choices: flagNames(command, last), directive: goOn.withoutFiles };
  }
  return offerArguments(command, parsed.positional, last);
}

const failed = (error: string): Offer => ({ choices: [], directive: goOn.withFiles, error });

interface AskedFlag {
  /** The flag whose value is being written. */
  readonly flag?: Flag;
  readonly unknown?: string;
  readonly before: readonly string[];
}

function flagAsked(flags: FlagSet, before: readonly string[], last: string): AskedFlag {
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
  return flag.aloneValue === undefined ? { flag, before: before.slice(0, -1) } : { before };
}

function offerValues({ spec: { completions } }: Flag): Offer {
  if (completions === "directories") return { choices: [], directive: goOn.withDirectories };
  const choices = typeof completions === "object" ? completions : [];
  return { choices, directive: goOn.withFiles };
}

/** While required flags are missing, only they are offered. */
function flagNames(command: Command, begun: string): readonly string[] {
  const required = requiredFlags(command, begun);
  if (required.length > 0) return required;
  return allFlags(command)
    .filter((flag) => !flag.isChanged || flag.spec.kind === "stringSlice")
    .flatMap((flag) => spellings(flag, begun));
}

const allFlags = (command: Command): Flag[] => [...command.inheritedFlags, ...command.localFlags];

const requiredFlags = (command: Command, begun: string): string[] =>
  allFlags(command)
    .filter((flag) => flag.spec.required === true && !flag.isChanged)
    .flatMap((flag) => spellings(flag, begun));

function spellings(flag: Flag, begun: string): string[] {
  if (flag.isHidden) return [];
  const { shorthand } = flag.spec;
  return [`--${flag.name}`, ...(shorthand === undefined ? [] : [`-${shorthand}`])]
    .filter((name) => name.startsWith(begun))
    .map((name) => `${name}\t${flag.spec.usage}`);
}

function offerArguments(command: Command, given: readonly string[], begun: string): Offer {
  if (command === command.root.helpCommand) {
    const { command: topic, error } = findCommand(command.root, given);
    const choices = error === undefined ? commandNames(topic, begun) : [];
    return { choices, directive: goOn.withoutFiles };
  }
  const choices: string[] = [];
  let directive: number = goOn.withFiles;
  if (given.length === 0 && !command.hasOwnFlagChanged) {
    choices.push(...commandNames(command, begun));
    if (command.commands.length > 0) directive = goOn.withoutFiles;
  }
  choices.push(...requiredFlags(command, begun));
  const words = command.spec.argumentCompletions;
  if (words === undefined) return { choices, directive };
  if (given.length > 0) return { choices, directive };
  choices.push(...words.filter((word) => word.startsWith(begun)));
  return { choices, directive: goOn.withoutFiles };
}

const commandNames = (parent: Command, begun: string): string[] =>
  parent.sortedCommands
    .filter((child) => child.isAvailable || child === parent.helpCommand)
    .filter((child) => child.name.startsWith(begun))
    .map((child) => `${child.name}\t${child.spec.short}`);
