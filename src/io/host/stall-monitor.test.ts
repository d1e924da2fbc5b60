import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLog } from "./log.ts";
import { StallMonitor } from "./stall-monitor.ts";

test("a monitor records how late its timer fires, and limits its warnings", () => {
  let now = 0;
  const lines: unknown[] = [];
  const log = {
    ...silentLog,
    warn: (message: string, fields?: object) => lines.push(message, fields),
  };
  let spent = 0;
  const monitor = new StallMonitor({ nowMs: () => now }, log, () => spent);
  for (const elapsed of [20, 21, 320, 420]) {
    now += elapsed;
    spent += elapsed / 4;
    monitor.sample(20);
  }
  assert.equal(monitor.delays.count, 4);
  assert.equal(monitor.busy.count, 4);
  assert.ok(Math.abs(monitor.busy.sum - 0.781 / 4) < 1e-9, "a quarter of the time was ours");
  assert.ok(Math.abs(monitor.delays.sum - 0.701) < 1e-9);
  assert.deepEqual(lines, ["the event loop stalled", { took: "300ms" }]);
  now += 10_200;
  monitor.sample(20);
  assert.equal(lines.length, 4, "after ten seconds again");
});
