// Whose Raft messages a member takes after a start with --force-new-cluster under the autopilot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Fleet } from "../../sim/autopilot/fleet.ts";
import type { Machine } from "../../sim/autopilot/machine.ts";

const settings = { voters: 0, deadAfterMs: 600_000, rejoins: false, stopTimeoutMs: 0 };

const passUntil = (fleet: Fleet, what: string, holds: () => boolean): void =>
  assert.ok(fleet.passUntil(holds, 120_000), what);

const isVoter = ({ server, isReady }: Machine): boolean =>
  isReady && server!.cluster.member(server!.memberId)?.isLearner === false;

/** Five members go down, and the first is forced and takes writes. */
function forcedFleet(seed: number): Fleet {
  const fleet = new Fleet({ seed, settings });
  for (const machine of fleet.machines) {
    machine.list = fleet.listOf("abcde");
    machine.start();
  }
  passUntil(fleet, "the cluster serves", () => fleet.machines.every(isVoter));
  fleet.pass(2000);
  for (const machine of fleet.machines) machine.kill({ power: false });
  fleet.judge.forked();
  fleet.machines[0]!.start({ forceNewCluster: true });
  fleet.pass(8000);
  return fleet;
}

/** The last member loses its disk, and leads under an id that the forced member does not know. */
function leadWithNewId(fleet: Fleet): Machine {
  const [, ...others] = fleet.machines;
  const last = others.at(-1)!;
  last.wipe();
  for (const machine of others) machine.start();
  passUntil(fleet, "it is replaced", () => isVoter(last));
  passUntil(fleet, "it leads", () => {
    const { loop, memberId } = last.server!;
    loop.request((raft) => raft.transferLeader(memberId));
    return loop.isLeader;
  });
  return last;
}

/** An old side that has run for a minute must send a snapshot. */
const cases = [
  { seed: 1, apartMs: 0 },
  { seed: 2, apartMs: 0 },
  { seed: 3, apartMs: 0 },
  { seed: 4, apartMs: 60_000 },
];

for (const { seed, apartMs } of cases) {
  test(`the old side's new leader writes nothing into a forced member (seed ${seed})`, () => {
    const fleet = forcedFleet(seed);
    const [forced, ...old] = fleet.machines as [Machine, ...Machine[]];
    const links = old.flatMap(
      ({ index }) =>
        [
          [0, index],
          [index, 0],
        ] as const,
    );
    for (const [from, to] of links) fleet.network.block(from, to);
    const leader = leadWithNewId(fleet);
    fleet.pass(apartMs);
    fleet.writes = false;
    fleet.pass(1000 + 130 * seed);
    const { loop } = forced.server!;
    const state = (): unknown[] => [loop.term, loop.appliedIndex, loop.isLeader];
    const before = state();
    // One direction first, so that no poll can stop the old side before its messages arrive.
    fleet.network.unblock(leader.index, 0);
    fleet.pass(1000);
    for (const [from, to] of links) fleet.network.unblock(from, to);
    passUntil(fleet, "the old side stops", () => old.every(({ isSplit }) => isSplit));
    assert.deepEqual(state(), before);
  });
}

test("a forced member follows a leader that has joined its side while it was down", () => {
  const fleet = forcedFleet(1);
  const [forced, ...others] = fleet.machines as [Machine, ...Machine[]];
  for (const machine of others) machine.wipe();
  for (const machine of others) machine.start();
  passUntil(fleet, "all have joined", () => fleet.machines.every(isVoter));
  forced.kill({ power: false });
  const leader = leadWithNewId(fleet);
  forced.start();
  assert.ok(fleet.passUntil(() => forced.isReady, 5000));
  assert.equal(forced.server!.loop.lead, leader.server!.memberId);
});
