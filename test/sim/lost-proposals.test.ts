// A follower's writes whose fate it cannot know, on the real transport.
import assert from "node:assert/strict";
import { test } from "node:test";
import { QuietCluster } from "../../sim/quiet-cluster.ts";
import { EtcdError } from "../../src/core/errors/index.ts";
import { encodePutRequest, makePutRequest } from "../../src/core/proto/index.ts";

const put = (key: number): Uint8Array =>
  encodePutRequest(makePutRequest({ key: Uint8Array.of(key) }));

test("a write that comes back inside a snapshot is not proposed again", () => {
  const cluster = new QuietCluster({ seed: 1, catchUpEntries: 5, electionMs: 5000 });
  const { network } = cluster;
  const old = cluster.leader!;
  const [cut, next] = [cluster.followers[0]!, cluster.followers[1]!];
  let outcome: unknown;
  network.block(old.index, cut.index);
  cut.server!.loop.propose("upkeep", "put", put(1), (settled) => (outcome = settled));
  for (let count = 0; count < 300; count++)
    old.server!.loop.propose("upkeep", "put", put(2), () => {});
  cluster.passUntil(() => next.server!.store.currentRevision === 302);
  cluster.call(old, ({ duties }, done) => duties.leadership.move(next.id, done));
  cluster.passUntil(() => outcome !== undefined);
  cluster.pass(1000);
  assert.equal(cut.installs, 1);
  assert.ok(outcome instanceof EtcdError);
  assert.equal(next.server!.store.currentRevision, 302);
});

test("a write that a broken link has lost gives its room back when the link is back", () => {
  const cluster = new QuietCluster({ seed: 1, roundTripMs: 40 });
  const { index, server } = cluster.followers[0]!;
  const { proposer, term } = server!.loop;
  const accept = cluster.network.reject(index);
  let isReleased = false;
  const proposal = proposer.open("upkeep", "put", () => {});
  proposal.holdPermit({ release: () => (isReleased = true) });
  proposer.submit(proposal, put(1));
  cluster.pass(80);
  assert.equal(isReleased, false);
  accept();
  assert.ok(cluster.passUntil(() => isReleased) < 200);
  assert.deepEqual([proposal.state, server!.loop.term], ["inRaft", term]);
});
