import assert from "node:assert/strict";
import { test } from "node:test";
import { StarvationMonitor } from "./starvation.ts";

test("a thread is starved while it waits much longer than it runs, whatever it did earlier", () => {
  const times = { cpuMs: 0, waitMs: 0 };
  const monitor = new StarvationMonitor(() => ({ ...times }));
  const isStarvedAfter = (cpuMs: number, waitMs: number): boolean => {
    times.cpuMs += cpuMs;
    times.waitMs += waitMs;
    monitor.sample();
    return monitor.isStarved;
  };
  assert.equal(isStarvedAfter(0, 0), false);
  assert.equal(isStarvedAfter(1_000_000, 1_000_000), false);
  assert.equal(isStarvedAfter(200, 3000), true);
  assert.equal(isStarvedAfter(200, 10), false);
});
