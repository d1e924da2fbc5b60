// A wait that keeps the process alive, unlike the timers of connections.

/** Node fires a longer timer at once. */
const stepMsMax = 2 ** 31 - 1;

/** Waits for any duration, or until the signal aborts. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    let timer: NodeJS.Timeout | undefined;
    const ended = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", ended);
      resolve();
    };
    const wait = (leftMs: number): void => {
      const stepMs = Math.min(leftMs, stepMsMax);
      timer = setTimeout(() => (leftMs > stepMs ? wait(leftMs - stepMs) : ended()), stepMs);
    };
    wait(ms);
    signal?.addEventListener("abort", ended);
  });
}

/** When any of the signals is given. */
export function untilAborted(...signals: readonly AbortSignal[]): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of signals) {
      if (signal.aborted) resolve();
      else signal.addEventListener("abort", () => resolve(), { once: true });
    }
  });
}
