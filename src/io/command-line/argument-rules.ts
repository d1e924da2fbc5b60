// Rules for a command's arguments. Each returns cobra's error text.
import { quoteText } from "../../base/index.ts";
import type { ArgumentRule, Call } from "./command.ts";
import { ExitError } from "./exit-error.ts";
import { unknownCommand } from "./find-command.ts";

export const exactly =
  (count: number): ArgumentRule =>
  (command, given) => {
    if (given.length === count) return undefined;
    // A word after a command that has subcommands and takes no arguments is a mistyped subcommand.
    if (count === 0 && command.commands.length > 0) return unknownCommand(command, given[0]!);
    return `accepts ${count} arg(s), received ${given.length}`;
  };

export const atLeast =
  (count: number): ArgumentRule =>
  (_command, given) =>
    given.length >= count
      ? undefined
      : `requires at least ${count} arg(s), only received ${given.length}`;

export const between =
  (least: number, most: number): ArgumentRule =>
  (_command, { length }) =>
    length >= least && length <= most
      ? undefined
      : `accepts between ${least} and ${most} arg(s), received ${length}`;

/** Accepts one of the words that the command offers for completion. */
export const offered: ArgumentRule = (command, given) => {
  if (given.length !== 1) return exactly(1)(command, given);
  const known = command.spec.argumentCompletions ?? [];
  const invalid = given.find((argument) => !known.includes(argument));
  if (invalid === undefined) return undefined;
  return `invalid argument ${quoteText(invalid)} for ${quoteText(command.path)}`;
};

/** For commands that count their arguments themselves, and exit with 128. */
export function onlyArgument({ arguments: given }: Call, complaint: string): string {
  const [argument, ...more] = given;
  if (argument === undefined || more.length > 0) throw new ExitError(128, complaint);
  return argument;
}

export function noArguments({ arguments: given }: Call, complaint: string): void {
  if (given.length > 0) throw new ExitError(128, complaint);
}
