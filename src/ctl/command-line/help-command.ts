// `help [command]`, which every program has.
import { quoteText } from "../../base/index.ts";
import { Command } from "./command.ts";
import { findCommand } from "./find-command.ts";
import { usageText } from "./help-text.ts";

interface HelpOptions {
  readonly group: string | undefined;
  readonly explain: (command: Command) => void;
}

export function addHelpCommand(root: Command, options: HelpOptions): void {
  const help = new Command(
    {
      use: "help [command]",
      short: "Help about any command",
      long:
        "Help provides help for any command in the application.\n" +
        `Simply type ${root.name} help [path to command] for full details.`,
      ...(options.group === undefined ? {} : { group: options.group }),
      run: (call) => {
        const { command, rest, error } = findCommand(root, call.arguments);
        if (command.spec.delegate !== undefined) return command.spec.delegate.help(rest, call);
        if (error === undefined) return options.explain(command);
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
