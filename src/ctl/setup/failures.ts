import { errorText, escapeForTerminal } from "../../base/index.ts";
import { ExitError } from "../../io/command-line/index.ts";
import { OperationError } from "../../operations/connection/index.ts";

/** Runs `work`, and turns its failure into a message. */
export async function reportingFailure(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (error instanceof ExitError) throw error;
    throw new ExitError(
      1,
      error instanceof OperationError ? error.message : escapeForTerminal(errorText(error)),
    );
  }
}

export const linesOf = (lines: readonly string[]): string =>
  lines.map((line) => `${escapeForTerminal(line)}\n`).join("");
