// The exit codes of the commands that a pipeline asks a question: 1 means "no", and 2 means "unknown".
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { ExitError } from "../../io/command-line/index.ts";

/** Gives a failure the exit code 2, so that 1 is left for a difference or a refusal. */
export async function withErrorsApart(work: () => Promise<number | void>): Promise<number | void> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof ExitError)) throw new ExitError(2, escapeForTerminal(errorText(error)));
    throw error.exitCode === 1 ? new ExitError(2, error.message, error.hint) : error;
  }
}
