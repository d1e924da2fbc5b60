// The exit codes of the commands that a pipeline asks a question: 1 means "no", and 2 means "unknown".
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { ExitError } from "../../io/command-line/index.ts";

/** The command worked, and its answer is no. Nothing was written. */
export class Refusal extends ExitError {
  constructor(message: string, hint?: string) {
    super(1, message, hint);
  }
}

/** Gives a failure the exit code 2, so that 1 is left for a difference or a refusal. */
export async function withErrorsApart(work: () => Promise<number | void>): Promise<number | void> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof ExitError)) throw new ExitError(2, escapeForTerminal(errorText(error)));
    if (error.exitCode !== 1 || error instanceof Refusal) throw error;
    throw new ExitError(2, error.message, error.hint);
  }
}
