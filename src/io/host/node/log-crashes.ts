import type { Log } from "../log.ts";

/**
 * Makes an exception that nothing catches end the process with one log line and status 1. Node would print
 * plain text, which a collector of JSON lines splits or drops. Only a program of ours calls this.
 */
export function logCrashes(log: Log): void {
  process.removeAllListeners("uncaughtException");
  process.on("uncaughtException", (error: unknown, origin) => {
    log.fatal("unexpected error; exiting", { error, origin });
    process.exit(1);
  });
}
