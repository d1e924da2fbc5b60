// A member that is removed answers the call that removed it, and nothing that needs a quorum afterwards.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimMember } from "../../sim/member/member.ts";
import { QuietCluster } from "../../sim/quiet-cluster.ts";
import { errors } from "../../src/core/errors/index.ts";

function removeItself(cluster: QuietCluster, member: SimMember): unknown {
  // The strict check of a reconfiguration wants members that have been connected for five seconds.
  cluster.pass(5000);
  return cluster.call(member, ({ duties }, done) =>
    duties.membership.remove("upkeep", member.id, done),
  );
}

for (const members of [2, 3]) {
  test(`a follower among ${members} members that removes itself gets the new list`, () => {
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const cluster = new QuietCluster({ seed, members });
      const outcome = removeItself(cluster, cluster.followers[0]!);
      assert.ok(Array.isArray(outcome), `seed ${seed}: ${String(outcome)}`);
      assert.equal(outcome.length, members - 1);
    }
  });

  test(`a leader among ${members} members refuses reads and writes as soon as it is removed`, () => {
    const cluster = new QuietCluster({ seed: 1, members, electionMs: 500 });
    const removed = cluster.leader!;
    assert.ok(Array.isArray(removeItself(cluster, removed)));
    const startMs = cluster.nowMs;
    const read = cluster.call(removed, ({ loop }, done) => loop.readIndex(done));
    const write = cluster.call(removed, ({ loop }, done) =>
      loop.propose("upkeep", "put", new Uint8Array(0), done),
    );
    assert.deepEqual([read, write], [errors.stopped(), errors.stopped()]);
    assert.ok(cluster.nowMs - startMs <= 10);
    cluster.passUntil(() => cluster.leader !== undefined && cluster.leader !== removed);
  });
}
