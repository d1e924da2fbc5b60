// Sleeping and waiting for signals. Both keep the process alive.
import { after, onAbort, sleep } from "../../client/wire/index.ts";

/** Waits for any duration, or until the signal aborts. */
export const pause = (ms: number, signal?: AbortSignal): Promise<void> =>
  sleep({ after }, ms, signal);

/** Resolves when any of the signals aborts. */
export function untilAborted(...signals: readonly AbortSignal[]): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of signals) {
      if (signal.aborted) resolve();
      else onAbort(signal, resolve);
    }
  });
}

/**
 * Returns an AbortSignal for the first of these signals. Those signals then no longer terminate the
 * process.
 */
export function interruption(
  signals: readonly NodeJS.Signals[] = ["SIGINT", "SIGTERM"],
): AbortSignal {
  const controller = new AbortController();
  for (const signal of signals) process.on(signal, () => controller.abort());
  return controller.signal;
}
