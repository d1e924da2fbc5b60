// Waits of any length, and how gRPC writes a deadline.

/** Ends a wait; harmless when it already ended. */
export type Cancel = () => void;

/** Calls `fn` once, not before `ms` have passed. */
export type After = (ms: number, fn: () => void) => Cancel;

/** A monotonic clock. The first `performance.now()` of a process loads ten modules of Node. */
export const nowMs = (): number => process.uptime() * 1000;

/** Node fires a longer one at once. */
const timerMsMax = 2 ** 31 - 1;

/** Keeps the process alive while it waits. */
export const after: After = (ms, fn) => {
  let timer: NodeJS.Timeout;
  const wait = (left: number): void => {
    const part = Math.min(left, timerMsMax);
    timer = setTimeout(() => (left > part ? wait(left - part) : fn()), part);
  };
  wait(Math.max(0, ms));
  return () => clearTimeout(timer);
};

/** Like `after`, but does not keep the process alive. */
export const afterUnowned: After = (ms, fn) => {
  const timer = setTimeout(fn, Math.min(Math.max(0, ms), timerMsMax));
  timer.unref();
  return () => clearTimeout(timer);
};

/** A header takes eight digits. */
const timeoutDigitsMax = 99_999_999;
const units = [
  ["m", 1],
  ["S", 1000],
  ["M", 60_000],
  ["H", 3_600_000],
] as const;

/** The value of `grpc-timeout`: the finest unit that eight digits hold, never shorter than asked. */
export function timeoutText(ms: number): string {
  for (const [unit, length] of units) {
    const count = Math.max(1, Math.ceil(ms / length));
    if (count <= timeoutDigitsMax) return `${count}${unit}`;
  }
  return `${timeoutDigitsMax}H`;
}
