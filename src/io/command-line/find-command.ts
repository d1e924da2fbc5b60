// Finds the command on a command line. Flags may come before, between and after the names. A name may
// be any unique prefix.
import { editDistance, quoteText } from "../../base/index.ts";
import type { Command } from "./command.ts";
import type { FlagSet } from "./flag-set.ts";

export interface Found {
  readonly command: Command;
  /** The arguments without the command names. */
  readonly rest: readonly string[];
  /** Set for an unknown command. Go's tools report that only at the top level. */
  readonly error?: string;
}

export function findCommand(root: Command, given: readonly string[]): Found {
  let command = root;
  let rest = given;
  for (;;) {
    const { flags } = command;
    const name = positionalOf(flags, rest)[0];
    const next = name === undefined ? undefined : childNamed(command, name);
    if (name === undefined || next === undefined) break;
    rest = without(flags, rest, name);
    command = next;
  }
  if (command !== root || command.commands.length === 0 || command.spec.arguments !== undefined) {
    return { command, rest };
  }
  const [unknown] = positionalOf(command.flags, rest);
  if (unknown === undefined) return { command, rest };
  return { command, rest, error: unknownCommand(command, unknown) };
}

export const unknownCommand = (command: Command, typed: string): string =>
  `unknown command ${quoteText(typed)} for ${quoteText(command.path)}${suggestions(command, typed)}`;

/** The remaining arguments, if the first command name is one of these. */
export function argumentsAfter(
  root: Command,
  given: readonly string[],
  names: readonly string[],
): { readonly name: string; readonly rest: readonly string[] } | undefined {
  const { flags } = root;
  const [name] = positionalOf(flags, given);
  if (name === undefined || !names.includes(name)) return undefined;
  return { name, rest: without(flags, given, name) };
}

function childNamed(command: Command, name: string): Command | undefined {
  const names = (child: Command): readonly string[] => [child.name, ...(child.spec.aliases ?? [])];
  const exact = command.commands.find((child) => names(child).includes(name));
  if (exact !== undefined) return exact;
  const prefix = command.commands.filter((child) =>
    names(child).some((own) => own.startsWith(name)),
  );
  return prefix.length === 1 ? prefix[0] : undefined;
}

/** Whether the flag's value is the next argument. That is assumed for an unknown flag. */
function takesNext(flags: FlagSet, argument: string): boolean {
  if (argument.includes("=")) return false;
  if (argument.startsWith("--")) return flags.get(argument.slice(2))?.impliedValue === undefined;
  if (argument.length !== 2 || !argument.startsWith("-")) return false;
  return flags.byShorthand(argument[1]!)?.impliedValue === undefined;
}

function positionalOf(flags: FlagSet, given: readonly string[]): string[] {
  const found: string[] = [];
  for (let at = 0; at < given.length; at++) {
    const argument = given[at]!;
    if (argument === "--") break;
    if (takesNext(flags, argument)) {
      // Like cobra, stop if the flag's value would be the last argument.
      if (given.length - at <= 2) break;
      at++;
    } else if (argument !== "" && !argument.startsWith("-")) found.push(argument);
  }
  return found;
}

function without(flags: FlagSet, given: readonly string[], name: string): readonly string[] {
  for (let at = 0; at < given.length; at++) {
    const argument = given[at]!;
    if (argument === "--") break;
    if (takesNext(flags, argument)) at++;
    else if (argument === name) return given.toSpliced(at, 1);
  }
  return given;
}

const distanceMax = 2;

function suggestions(command: Command, typed: string): string {
  const lower = typed.toLowerCase();
  const meant = command.commands.filter((child) => child.spec.delegatedCommands?.includes(typed));
  const similar = command.commands
    .filter((child) => child.isAvailable)
    .filter(
      ({ name, spec }) =>
        spec.suggestFor?.includes(lower) === true ||
        name.startsWith(lower) ||
        editDistance(lower, name) <= distanceMax,
    )
    .map((child) => child.name);
  const near = meant.length > 0 ? meant.map((child) => `${child.path} ${typed}`) : similar;
  return near.length === 0
    ? ""
    : `\n\nDid you mean this?\n${near.map((name) => `\t${name}\n`).join("")}`;
}
