import assert from "node:assert/strict";
import { test } from "node:test";
import { configFrom, parseFlags } from "./index.ts";

const settingsOf = (...flags: string[]): unknown => configFrom(parseFlags(flags, {})).autopilot;
const on = [
  "--quorate-autopilot",
  "--initial-cluster=a=http://a:2380",
  "--initial-advertise-peer-urls=http://a:2380",
];

test("the autopilot is off by default, and refuses flags with which it cannot work", () => {
  assert.equal(settingsOf(), undefined);
  assert.deepEqual(settingsOf(...on), {
    voters: 0,
    deadAfterMs: 30_000,
    rejoins: false,
    stopTimeoutMs: 0,
  });
  const moved = "--quorate-autopilot-moved-from=";
  assert.deepEqual(settingsOf(...on, `${moved}http://c:2380,http://b:2380`), {
    ...(settingsOf(...on) as object),
    movedFrom: ["http://b:2380", "http://c:2380"],
  });
  assert.throws(() => settingsOf(...on, `${moved}10.0.0.1`), /needs peer URLs such as/);
  assert.throws(() => settingsOf("--quorate-autopilot"), /needs --initial-cluster/);
  assert.throws(() => settingsOf(on[0]!, on[1]!), /needs --initial-advertise-peer-urls/);
  assert.throws(() => settingsOf(...on, "--initial-advertise-peer-urls="), /at every start/);
  const alone = [on[0]!, "--initial-cluster=default=http://localhost:2380"];
  assert.ok(settingsOf(...alone));
  assert.throws(() => settingsOf(...alone, "--name=x"), /needs --initial-cluster/);
  assert.throws(() => settingsOf(...on, "--max-learners=0"), /--max-learners must be at least 1/);
  assert.throws(() => settingsOf(...on, "--quorate-autopilot-dead-after=0s"), /must be >0/);
  assert.throws(() => settingsOf(on[0]!, `${on[1]},b=http://a:2380`), /has duplicate url/);
  assert.throws(() => settingsOf(on[0]!, "--initial-cluster=a=a:2380"), /initial cluster/);
});
