// The browser's implementation of Clock.
import type { Cancel, Clock } from "../../io/host/index.ts";

/** A longer timer would fire at once. */
const timerMsMax = 2 ** 31 - 1;

function after(ms: number, fn: () => void): Cancel {
  let timer: ReturnType<typeof setTimeout>;
  const wait = (restMs: number): void => {
    const next = restMs > timerMsMax ? () => wait(restMs - timerMsMax) : fn;
    timer = setTimeout(next, Math.min(restMs, timerMsMax));
  };
  wait(ms);
  return () => clearTimeout(timer);
}

export const browserClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after,
  soon: (fn) => queueMicrotask(fn),
  later: (fn) => void after(0, fn),
};
