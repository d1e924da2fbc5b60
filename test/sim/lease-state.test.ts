// What a member knows of leases after it has missed changes, and after it has lost the leadership.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimMember } from "../../sim/member/member.ts";
import { QuietCluster } from "../../sim/quiet-cluster.ts";
import { bytesFromLatin1 } from "../../src/base/index.ts";
import {
  encodeLeaseCheckpointRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodePutRequest,
  type InternalRaftRequestRequestCase,
  makeLeaseCheckpoint,
  makeLeaseCheckpointRequest,
  makeLeaseGrantRequest,
  makeLeaseRevokeRequest,
  makePutRequest,
} from "../../src/core/proto/index.ts";

type Request = readonly [InternalRaftRequestRequestCase, Uint8Array];

const grant = (ID: bigint, TTL: number): Request => [
  "leaseGrant",
  encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID, TTL })),
];
const revoke = (ID: bigint): Request => [
  "leaseRevoke",
  encodeLeaseRevokeRequest(makeLeaseRevokeRequest({ ID })),
];
const put = (key: string, lease: bigint): Request => [
  "put",
  encodePutRequest(makePutRequest({ key: bytesFromLatin1(key), lease })),
];
const checkpoint = (ID: bigint, remainingTTL: number): Request => [
  "leaseCheckpoint",
  encodeLeaseCheckpointRequest(
    makeLeaseCheckpointRequest({ checkpoints: [makeLeaseCheckpoint({ ID, remainingTTL })] }),
  ),
];

function propose(cluster: QuietCluster, ...requests: Request[]): void {
  const leader = cluster.leader!;
  for (const [kind, bytes] of requests) {
    cluster.call(leader, ({ loop }, done) => {
      // The oracle treats every other revocation as an expiry.
      leader.asking = (id) => cluster.world.oracle.askedRevokes.add(id);
      loop.propose("upkeep", kind, bytes, done);
      leader.asking = undefined;
    });
  }
}

function moveLeader(cluster: QuietCluster, to: SimMember): void {
  const id = to.server!.memberId;
  cluster.call<void>(cluster.leader!, ({ loop }, done) =>
    loop.request((raft) => done(raft.transferLeader(id))),
  );
  cluster.passUntil(() => cluster.leader === to);
}

/** Each lease's keys and granted time, and its remaining time rounded to ten seconds. */
function leasesOf({ server }: SimMember): string[] {
  const { lessor, clock } = server!;
  return lessor.ids().map((id) => {
    const { grantedTtl, remainingSeconds } = lessor.view(id, clock.nowMs())!;
    const keys = lessor.keyTexts(id).toSorted().join();
    return `${id}: ${Math.round(remainingSeconds / 10) * 10} of ${grantedTtl} s, keys ${keys}`;
  });
}

for (const how of ["the log", "a snapshot", "a snapshot and a restart"]) {
  test(`a member that catches up by ${how} leads with each lease's time, checkpoint and keys`, () => {
    const cluster = new QuietCluster({ seed: 1, catchUpEntries: how === "the log" ? 5000 : 2 });
    const member = cluster.followers[0]!;
    const restart = (meanwhile: Request[]): void => {
      cluster.pass(1000);
      cluster.world.crash(member, { power: false, restartMs: 3000 });
      propose(cluster, ...meanwhile);
      cluster.passUntil(() => member.isReady);
      cluster.pass(1000);
    };
    propose(cluster, grant(1n, 100), grant(2n, 200), grant(3n, 300), grant(4n, 400));
    propose(cluster, put("kept", 1n), put("moved", 1n), put("freed", 1n), put("gone", 2n));
    propose(cluster, checkpoint(1n, 50), checkpoint(3n, 150), put("old", 4n));
    restart([
      revoke(2n),
      checkpoint(3n, 0),
      revoke(4n),
      grant(4n, 500),
      checkpoint(4n, 450),
      put("moved", 3n),
      put("freed", 0n),
      put("new", 4n),
      // The leader shortens its log only now and then.
      ...Array.from({ length: 110 }, () => put("other", 0n)),
    ]);
    assert.equal(member.installs, how === "the log" ? 0 : 1);
    if (how === "a snapshot and a restart") restart([]);
    moveLeader(cluster, member);
    assert.deepEqual(leasesOf(member), [
      "1: 50 of 100 s, keys kept",
      "3: 300 of 300 s, keys moved",
      "4: 450 of 500 s, keys new",
    ]);
  });
}

test("a leader forgets the leases' times with its leadership, and counts anew when it leads again", () => {
  const cluster = new QuietCluster({ seed: 1 });
  const first = cluster.leader!;
  propose(cluster, grant(1n, 30), put("key", 1n));
  cluster.pass(10_000);
  assert.deepEqual(leasesOf(first), ["1: 20 of 30 s, keys key"]);
  moveLeader(cluster, cluster.followers[0]!);
  assert.equal(first.server!.lessor.isPrimary, false);
  assert.deepEqual(leasesOf(first), ["1: 30 of 30 s, keys key"]);
  moveLeader(cluster, first);
  cluster.pass(29_000);
  assert.deepEqual(leasesOf(first), ["1: 0 of 30 s, keys key"]);
  cluster.pass(4000);
  assert.deepEqual(cluster.world.members.flatMap(leasesOf), []);
});
