// Early elections on the real transport: they are quick, depose no healthy leader, and shorten no lease.
import assert from "node:assert/strict";
import { test } from "node:test";
import { QuietCluster } from "../../sim/quiet-cluster.ts";
import { encodeLeaseGrantRequest, makeLeaseGrantRequest } from "../../src/core/proto/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";

const seeds = [1, 2, 3, 4, 5, 6];
const lease = 7n;

function grant(cluster: QuietCluster, TTL: number): void {
  const request = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID: lease, TTL }));
  cluster.call(cluster.leader!, ({ loop }, done) =>
    loop.propose("upkeep", "leaseGrant", request, done),
  );
}

/** Go's etcd confirms renewals until raft steps down. */
const confirmsAsEtcd = ({ lessor }: EtcdMember): boolean => lessor.isPrimary;

for (const members of [3, 5]) {
  for (const roundTripMs of [1, 40, 160]) {
    test(`${members} members, ${roundTripMs} ms apart, replace a killed leader in one term`, () => {
      for (const seed of seeds) {
        const cluster = new QuietCluster({ seed, members, roundTripMs });
        const { term } = cluster.leader!.server!.loop;
        cluster.world.crash(cluster.leader!, { power: false, restartMs: 60_000 });
        const tookMs = cluster.passUntil(() => cluster.leader !== undefined);
        assert.ok(tookMs <= 150 + 6 * roundTripMs, `seed ${seed}: ${tookMs} ms`);
        cluster.pass(2000);
        assert.equal(cluster.leader!.server!.loop.term, term + 1, `seed ${seed}`);
      }
    });
  }
}

for (const roundTripMs of [1, 20, 120]) {
  test(`a reset of all its connections deposes no leader that is ${roundTripMs} ms away`, () => {
    for (const seed of seeds) {
      const cluster = new QuietCluster({ seed, roundTripMs });
      const { index, server } = cluster.leader!;
      const { term } = server!.loop;
      const accept = cluster.network.reject(index);
      cluster.pass(10 * seed);
      accept();
      cluster.pass(3000);
      assert.equal(cluster.leader!.server!.loop.term, term, `seed ${seed}`);
    }
  });
}

for (const electionMs of [500, 1000, 5000]) {
  for (const handsOver of [false, true]) {
    const next = handsOver ? "two new leaders" : "a new leader";
    test(`a lease outlives the old leader's renewals under ${next}, at a timeout of ${electionMs} ms`, () => {
      for (const seed of seeds) {
        const cluster = new QuietCluster({ seed, electionMs });
        const ttl = 12;
        grant(cluster, ttl);
        const old = cluster.leader!;
        cluster.network.reject(old.index);
        assert.ok(cluster.passUntil(() => cluster.leader !== old) < 200);
        if (handsOver) {
          const { id } = cluster.followers.find((one) => one !== old)!;
          cluster.call(cluster.leader!, ({ duties }, done) => duties.leadership.move(id, done));
        }
        cluster.passUntil(() => !confirmsAsEtcd(old.server!));
        const { lessor, clock } = cluster.leader!.server!;
        const livedMs = cluster.passUntil(() => lessor.status(lease, clock.nowMs()) !== "alive");
        assert.ok(livedMs >= ttl * 1000, `seed ${seed}: ${livedMs} ms`);
        assert.ok(livedMs <= ttl * 1000 + electionMs + 300, `seed ${seed}: ${livedMs} ms`);
      }
    });
  }
}

test("a leader that is cut off confirms renewals for one election timeout at most", () => {
  for (const seed of seeds) {
    const cluster = new QuietCluster({ seed });
    grant(cluster, 5);
    const { index, server } = cluster.leader!;
    cluster.network.reject(index);
    const tookMs = cluster.passUntil(() => {
      let isConfirmed = false;
      server!.leases.renewals.renewBatch([lease], (ttls) => (isConfirmed = Array.isArray(ttls)));
      return !isConfirmed;
    });
    assert.ok(tookMs >= 890 && tookMs <= 1005, `seed ${seed}: ${tookMs} ms`);
  }
});

test("after a transfer or a silent partition, a lease gets etcd's one election timeout", () => {
  for (const isTransfer of [true, false]) {
    const cluster = new QuietCluster({ seed: 1 });
    grant(cluster, 5);
    const old = cluster.leader!;
    const { id } = cluster.followers[0]!;
    if (isTransfer) cluster.call(old, ({ duties }, done) => duties.leadership.move(id, done));
    else cluster.world.crash(old, { power: true, restartMs: 60_000 });
    cluster.passUntil(() => cluster.leader !== undefined);
    const { lessor, clock } = cluster.leader!.server!;
    const livedMs = cluster.passUntil(() => lessor.status(lease, clock.nowMs()) !== "alive");
    assert.ok(Math.abs(livedMs - 6000) < 50, `${livedMs} ms`);
  }
});

test("a leader that is cut off does not call a lease of its successor expired", () => {
  const cluster = new QuietCluster({ seed: 1 });
  const old = cluster.leader!;
  cluster.network.reject(old.index);
  cluster.passUntil(() => cluster.leader !== old);
  grant(cluster, 60);
  const outcome = cluster.call(old, ({ leases }, done) => leases.renew(lease, done, () => false));
  assert.ok(outcome instanceof Error, String(outcome));
});
