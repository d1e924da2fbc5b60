// The Clock port: the only source of time for the code that is given one.

/** Cancels a timer. It does nothing if the timer has fired. */
export type Cancel = () => void;

export interface Clock {
  /** Milliseconds since some start, with fractions; never goes back. */
  nowMs(): number;
  /**
   * Milliseconds since 1970 UTC. It may jump, so use it for display and certificates, never for
   * intervals.
   */
  wallMs(): number;
  /** Calls `fn` once, not before `ms` have passed. It does not keep the process alive. */
  after(ms: number, fn: () => void): Cancel;
  /** Calls `fn` after the running callback has returned, before any timer or input. */
  soon(fn: () => void): void;
  /** Calls `fn` after pending input has been handled. */
  later(fn: () => void): void;
}

/** Calls `fn` every `ms` milliseconds, until it is cancelled. */
export function every(clock: Clock, ms: number, fn: () => void): Cancel {
  let cancel: Cancel;
  const wait = (): void => {
    cancel = clock.after(ms, () => {
      wait();
      fn();
    });
  };
  wait();
  return () => cancel();
}
