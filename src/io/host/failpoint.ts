import type { Clock } from "./clock.ts";

/**
 * A named point where a test may stop, delay or break the program, with gofail's names
 * (`walBeforeSync`). Without a failpoint function it costs nothing.
 *
 * A returned text is the error of a `string` failpoint; a `panic` one throws. A caller passes `sleep` if
 * a delay should block less than the whole process.
 */
export type Failpoint = (name: string, sleep?: (ms: number) => void) => string | undefined | void;

/** Passes a failpoint whose sleep delays only one request, then continues. */
export function afterFailpoint(
  failpoint: Failpoint | undefined,
  name: string,
  clock: Clock,
  goOn: () => void,
): void {
  let sleepMs = 0;
  failpoint?.(name, (ms) => (sleepMs = ms));
  if (sleepMs > 0) clock.after(sleepMs, goOn);
  else goOn();
}
