// Skips a test from deep inside a helper, because this machine lacks a program that it needs.

/** The reporter (tools/test/reporter.ts) counts a test that fails with this error as skipped. */
class MissingProgramError extends Error {
  override name = "MissingProgramError";
}

/** Ends the running test as skipped. Outside of any test, it skips the rest of the file. */
export function skipBecause(reason: string): never {
  const error = new MissingProgramError(reason);
  process.once("uncaughtExceptionMonitor", (uncaught) => {
    if (uncaught !== error || process.env["QUORATE_REPORTS_SKIPS"] !== "1") return;
    console.log(`SKIP the rest of the file\t${reason}`);
    process.exit();
  });
  throw error;
}
