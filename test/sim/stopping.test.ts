// When a member stops under --quorate-autopilot-stop-timeout, while others are silent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Fleet } from "../../sim/autopilot/fleet.ts";
import type { Machine } from "../../sim/autopilot/machine.ts";

const settings = { voters: 0, deadAfterMs: 30_000, rejoins: true, stopTimeoutMs: 120_000 };

function threeVoters(): [Fleet, Machine, Machine, Machine] {
  const fleet = new Fleet({ seed: 1, settings });
  const machines = fleet.named("abc") as [Machine, Machine, Machine];
  for (const machine of machines) {
    machine.list = fleet.listOf("abc");
    machine.start();
  }
  assert.ok(fleet.passUntil(() => machines.every(({ isReady }) => isReady), 60_000));
  return [fleet, ...machines];
}

function terminate(machine: Machine): () => boolean {
  let hasEnded = false;
  machine.terminate(() => (hasEnded = true));
  return () => hasEnded;
}

test("a member that has long had no leader stops at once", () => {
  const [fleet, a, b, c] = threeVoters();
  for (const machine of [a, b]) machine.kill({ power: true });
  fleet.pass(15_000);
  assert.ok(fleet.passUntil(terminate(c), 2000));
});

test("a member keeps the quorum while the first is silent, and stops when that is back", () => {
  const [fleet, a, , c] = threeVoters();
  a.kill({ power: true });
  fleet.pass(15_000);
  const hasEnded = terminate(c);
  for (let period = 0; period < 10; period++) {
    const writes = fleet.judge.acknowledged.length;
    assert.ok(!fleet.passUntil(hasEnded, 10_000));
    assert.ok(fleet.judge.acknowledged.length > writes);
  }
  a.start();
  assert.ok(fleet.passUntil(hasEnded, 10_000));
});

test("a member that loses its leader after the signal waits for a slow first member's shorter list", () => {
  const [fleet, a, b, c] = threeVoters();
  b.kill({ power: true });
  fleet.pass(5000);
  const hasEnded = terminate(c);
  terminate(a);
  assert.ok(!fleet.passUntil(hasEnded, 60_000));
  a.list = fleet.listOf("a");
  a.start();
  assert.ok(fleet.passUntil(hasEnded, 50_000));
  assert.equal(a.server!.cluster.members().length, 1);
});
