import { performance } from "node:perf_hooks";
import { after } from "../../timer/index.ts";
import type { Clock } from "../clock.ts";

const unreferenced = { ref: false };

/** Node's timers behind the Clock port. */
export const nodeClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  after: (ms, fn) => after(ms, fn, unreferenced),
  soon: (fn) => queueMicrotask(fn),
  later: (fn) => {
    setImmediate(fn);
  },
};
