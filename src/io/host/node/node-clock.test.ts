import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { every } from "../index.ts";
import { nodeClock } from "./index.ts";

const dayMs = 86_400_000;
const timerMsMax = 2 ** 31 - 1;

test("a timer of a month runs in steps that Node accepts, and fires once", (t) => {
  const steps: { readonly ms: number; readonly fire: () => void }[] = [];
  t.mock.method(globalThis, "setTimeout", (fire: () => void, ms: number) => {
    steps.push({ ms, fire });
    return { unref: () => {} };
  });
  const ended = mock.fn();
  nodeClock.after(60 * dayMs, ended);
  for (let at = 0; at < steps.length; at++) {
    assert.equal(ended.mock.callCount(), 0);
    steps[at]!.fire();
  }
  assert.equal(ended.mock.callCount(), 1);
  assert.ok(steps.every(({ ms }) => ms <= timerMsMax));
  assert.equal(
    steps.reduce((sum, { ms }) => sum + ms, 0),
    60 * dayMs,
  );
});

test("a wait that is cancelled in a later step does not end", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const ended = mock.fn();
  const cancel = nodeClock.after(60 * dayMs, ended);
  t.mock.timers.tick(timerMsMax);
  cancel();
  t.mock.timers.tick(timerMsMax);
  t.mock.timers.tick(timerMsMax);
  assert.equal(ended.mock.callCount(), 0);
});

test("a repeating timer fires until it is cancelled", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const done = mock.fn();
  const end = every(nodeClock, 10, done);
  for (let passed = 0; passed < 30; passed += 10) t.mock.timers.tick(10);
  end();
  t.mock.timers.tick(100);
  assert.equal(done.mock.callCount(), 3);
});
