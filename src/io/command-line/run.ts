// Runs a program: finds the command, parses its flags, checks its arguments and calls it.
import { quoteText } from "../../base/index.ts";
import { type Call, Command, type CommandSpec, type ProcessIo } from "./command.ts";
import { isExitError, UsageError } from "./exit-error.ts";
import { findCommand, argumentsAfter } from "./find-command.ts";
import { parseArguments, type ParseOptions } from "./flag-set.ts";
import { helpText, usageText } from "./help-text.ts";

export interface Program extends CommandSpec, ParseOptions {
  /** The group in which `help` is listed. */
  readonly helpGroup?: string;
  /** A last line of every help text. */
  readonly helpFooter?: string;
  /** Help texts show the usage alone. */
  readonly helpIsUsage?: boolean;
  /** If set, the caller prints command line errors itself. */
  readonly isSilentAboutErrors?: boolean;
}

const completionRequests: readonly string[] = ["__complete", "__completeNoDesc"];

/** Returns the exit code: the command's own, that of an ExitError, or the one for a wrong command line. */
export async function runProgram(
  program: Program,
  given: readonly string[],
  surroundings: ProcessIo,
): Promise<number> {
  const root = new Command(program);
  const explain = (command: Command): void => {
    command.addHelpFlag();
    const text = program.helpIsUsage === true ? usageText(command) : helpText(command);
    surroundings.out(text + (program.helpFooter === undefined ? "" : `${program.helpFooter}\n`));
  };
  addHelpCommand(root, program.helpGroup, explain);
  const asked = argumentsAfter(root, given, completionRequests);
  if (asked !== undefined) {
    const isPlain = asked.name === "__completeNoDesc";
    const found = findCommand(root, asked.rest.slice(0, -1));
    const { delegate } = found.command.spec;
    const words = [...found.rest, ...asked.rest.slice(-1)];
    if (delegate !== undefined)
      return (await delegate.complete(words, { ...surroundings, isPlain })) ?? 0;
    const { answerCompletion } = await import("./complete.ts");
    return answerCompletion(root, asked.rest, { ...surroundings, isPlain });
  }
  const { command, rest, error } = findCommand(root, given);
  const isSilent = program.isSilentAboutErrors === true;
  const { delegate, usageExitCode = 1 } = command.spec;
  if (delegate !== undefined) return (await delegate.run(rest)) ?? 0;
  if (error !== undefined) {
    if (isSilent) return usageExitCode;
    surroundings.err(`Error: ${error}\nRun '${command.path} --help' for usage.\n`);
    return usageExitCode;
  }
  try {
    return await execute(command, rest, { ...surroundings, explain }, program);
  } catch (failure) {
    if (failure instanceof UsageError) {
      if (!isSilent) surroundings.err(`Error: ${failure.message}\n`);
      surroundings.err(`${usageText(command)}\n`);
      return usageExitCode;
    }
    if (!isExitError(failure)) throw failure;
    if (failure.message !== "") surroundings.err(`Error: ${failure.message}\n`);
    if (failure.hint !== undefined) surroundings.err(`hint: ${failure.hint}\n`);
    return failure.exitCode;
  }
}

interface Context extends ProcessIo {
  readonly explain: (command: Command) => void;
}

async function execute(
  command: Command,
  given: readonly string[],
  context: Context,
  options: ParseOptions,
): Promise<number> {
  const { spec } = command;
  const { explain, ...surroundings } = context;
  command.addHelpFlag();
  const { flags } = command;
  const parsed = parseArguments(flags, given, options);
  if (flags.bool("help") || spec.run === undefined) {
    explain(command);
    return 0;
  }
  const wrong = spec.arguments?.(command, parsed.positional);
  if (wrong !== undefined) throw new UsageError(wrong);
  const missing = [...flags].filter((flag) => flag.spec.required === true && !flag.isChanged);
  if (missing.length > 0) {
    const names = missing.map((flag) => `"${flag.name}"`).join(", ");
    throw new UsageError(`required flag(s) ${names} not set`);
  }
  const { positional, countAtDash } = parsed;
  const call: Call = { ...surroundings, command, flags, arguments: positional, countAtDash };
  return (await spec.run(call)) ?? 0;
}

/** `help [command]`, which every program has. */
function addHelpCommand(
  root: Command,
  group: string | undefined,
  explain: Context["explain"],
): void {
  const help = new Command(
    {
      use: "help [command]",
      short: "Help about any command",
      long:
        "Help provides help for any command in the application.\n" +
        `Simply type ${root.name} help [path to command] for full details.`,
      ...(group === undefined ? {} : { group }),
      run: (call) => {
        const { command, rest, error } = findCommand(root, call.arguments);
        if (command.spec.delegate !== undefined) return command.spec.delegate.help(rest, call);
        if (error === undefined) return explain(command);
        const topics = call.arguments.map(backquoted).join(" ");
        call.err(`Unknown help topic [${topics}]\n${usageText(root)}`);
        // As in cobra, an unknown topic exits with 0, unless the program has an exit code for usage
        // errors.
        return root.spec.usageExitCode;
      },
    },
    root,
  );
  root.commands.push(help);
  root.helpCommand = help;
}

/** Quotes like Go's `%#q`: in backquotes where possible. */
const backquoted = (text: string): string =>
  /^[^`\p{Cc}\ufeff]*$/u.test(text.replaceAll("\t", " ")) ? `\`${text}\`` : quoteText(text);
