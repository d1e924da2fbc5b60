// io/timer: timers for delays of any length. Node's are limited to about 25 days, but Go's are not,
// so etcd's flags and deadlines can be longer.

/** Cancels a timer. It does nothing if the timer has already fired or was cancelled. */
export type Cancel = () => void;

/** Calls `fn` once, after at least `ms`. The timer keeps the process alive unless `ref` is false. */
export type After = (ms: number, fn: () => void, options?: { readonly ref: boolean }) => Cancel;

/** 24.9 days. Node fires a longer timer at once. */
const timerMsMax = 2 ** 31 - 1;

export const after: After = (ms, fn, options) => {
  let timer: NodeJS.Timeout;
  const wait = (left: number): void => {
    timer =
      left > timerMsMax
        ? setTimeout(() => wait(left - timerMsMax), timerMsMax)
        : setTimeout(fn, left);
    if (options?.ref === false) timer.unref();
  };
  wait(Math.max(0, ms));
  return () => clearTimeout(timer);
};
