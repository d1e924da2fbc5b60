import assert from "node:assert/strict";
import { test } from "node:test";
import { makeTrafficRow } from "../../../core/proto/index.ts";
import { type LogFields, silentLog } from "../../../io/host/index.ts";
import { type Load, OverloadMonitor } from "./overload-monitor.ts";

const calm: Load = {
  elapsedMs: 500,
  activeMs: 60,
  cpuMs: 50,
  costMs: 40,
  waitMs: 0,
  isShortOfMemory: false,
};
const row = makeTrafficRow({ user: "ci", prefix: Uint8Array.of(0x2f, 0x1b) });

function run(...phases: [ticks: number, load: Partial<Load>][]): LogFields[] {
  const lines: LogFields[] = [];
  const monitor = new OverloadMonitor({
    ...silentLog,
    warn: (_, fields) => void lines.push(fields!),
  });
  for (const [ticks, load] of phases) {
    for (let at = 0; at < ticks; at++)
      monitor.tick({ ...calm, ...load }, () => ({ row, windowMs: 5000 }));
  }
  return lines;
}

test("two seconds of saturation, waits or unread responses log the client, at most once a minute", () => {
  for (const load of [
    { activeMs: 450, cpuMs: 100, costMs: 60 },
    { waitMs: 900 },
    { isShortOfMemory: true },
  ]) {
    assert.deepEqual(
      [3, 4, 123, 124].map((ticks) => run([ticks, load]).length),
      [0, 1, 1, 2],
    );
  }
  const [line] = run([4, { waitMs: 900 }]);
  assert.deepEqual([line!["client"], line!["prefix"]], ["ci", String.raw`/\x1b`]);
});

test("no client is blamed for the member's own work, or for one stall", () => {
  assert.deepEqual(run([100, { activeMs: 500, cpuMs: 500, costMs: 50 }]), []);
  assert.deepEqual(run([1, { elapsedMs: 10_000, waitMs: 90_000 }], [10, {}]), []);
});

test("an overload that follows a calm is logged at once", () => {
  assert.equal(run([4, { waitMs: 900 }], [4, {}], [4, { waitMs: 900 }]).length, 2);
});
