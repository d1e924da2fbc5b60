// The errors that end a command with a message and an exit code.

/** Ends the program with this exit code. Unless the message is empty, it is printed after `Error: `. */
export class ExitError extends Error {
  readonly exitCode: number;
  /** Advice on what to do, printed after the error. */
  readonly hint: string | undefined;

  constructor(exitCode: number, message: string, hint?: string) {
    super(message);
    this.name = "ExitError";
    this.exitCode = exitCode;
    this.hint = hint;
  }
}

/**
 * Checks the name instead of using `instanceof`, because the built etcdctl runs commands from
 * another bundle, which has its own copy of the class.
 */
export const isExitError = (error: unknown): error is ExitError =>
  error instanceof Error && error.name === "ExitError";

/** The command line is wrong. The command's usage is printed after the error. */
export class UsageError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "UsageError";
  }
}
