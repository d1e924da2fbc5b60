// Waits of any length, and how gRPC writes a deadline.

/** Ends a wait; harmless when it already ended. */
export type Cancel = () => void;

/** Calls `fn` once, after at least `ms`. The timer keeps the process alive unless `ref` is false. */
export type After = (ms: number, fn: () => void, options?: { readonly ref: boolean }) => Cancel;

/** A monotonic clock. The first `performance.now()` of a process loads ten modules of Node. */
export const nowMs = (): number => process.uptime() * 1000;

/** Node fires a longer one at once. */
const timerMsMax = 2 ** 31 - 1;

export const after: After = (ms, fn, options) => {
  let timer: NodeJS.Timeout;
  const wait = (left: number): void => {
    const part = Math.min(left, timerMsMax);
    timer = setTimeout(() => (left > part ? wait(left - part) : fn()), part);
    if (options?.ref === false) timer.unref();
  };
  wait(Math.max(0, ms));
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
