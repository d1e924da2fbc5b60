// Handles uncaught exceptions in our programs. The libraries leave that to the program that embeds
// them.
import type { Log } from "../log.ts";
import { errorStack } from "./error-stack.ts";

function exitOnCrash(report: (error: unknown, origin: string) => void): void {
  process.removeAllListeners("uncaughtException");
  process.on("uncaughtException", (error: unknown, origin) => {
    report(error, origin);
    process.exit(1);
  });
}

/**
 * Makes a server log a crash as one line. Node would print plain text, which a collector of JSON
 * lines splits or drops.
 */
export function logCrashes(log: Log): void {
  exitOnCrash((error, origin) => log.fatal("unexpected error; exiting", { error, origin }));
}

/**
 * Makes a command print a crash's stack with source lines. Node would print those of the bundled
 * scripts.
 */
export function printCrashes(program: string): void {
  exitOnCrash((error) => {
    const text = error instanceof Error ? errorStack(error) : String(error);
    process.stderr.write(`${program}: unexpected error: ${text}\n`);
  });
}
