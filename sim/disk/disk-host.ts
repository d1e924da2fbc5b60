// A simulated disk with the clock that drives it, for tests that need no whole world.
import type { Clock } from "../../src/io/host/index.ts";
import { type DiskOperation, SimDisk, type SimDiskOptions } from "./disk.ts";

export interface DiskHost {
  readonly disk: SimDisk;
  readonly clock: Clock;
  /** Runs the next pending callback. Returns false if there is none. */
  step(): boolean;
  /** Runs callbacks until none is pending. */
  settle(): void;
  /** The number of pending callbacks. */
  readonly waiting: number;
}

/**
 * Runs callbacks in the order they became due, one millisecond each. `reopened` supplies an
 * existing disk, such as one left by a crash.
 */
export function diskHost(
  options: Omit<SimDiskOptions, "defer"> = {},
  reopened?: (options: SimDiskOptions) => SimDisk,
): DiskHost {
  const soon: (() => void)[] = [];
  const due: (() => void)[] = [];
  let now = 0;
  const defer = (fn: () => void, _operation: DiskOperation): void => {
    due.push(fn);
  };
  const disk = reopened?.({ ...options, defer }) ?? new SimDisk({ ...options, defer });
  const clock: Clock = {
    nowMs: () => now,
    wallMs: () => Date.UTC(2026, 0, 2, 3, 4, 5) + now,
    after: () => () => {},
    soon: (fn) => {
      soon.push(fn);
    },
    later: (fn) => {
      due.push(fn);
    },
  };
  const step = (): boolean => {
    const next = soon.shift() ?? due.shift();
    if (next === undefined) return false;
    now++;
    next();
    return true;
  };
  return {
    disk,
    clock,
    step,
    settle: () => {
      while (step());
    },
    get waiting() {
      return soon.length + due.length;
    },
  };
}
