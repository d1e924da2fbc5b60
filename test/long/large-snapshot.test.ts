// Each implementation sends the other a large database.
import assert from "node:assert/strict";
import { test } from "node:test";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";
import type { Kind } from "../e2e/server-process.ts";

/** With these flags a late member needs a snapshot. */
const flags = [
  "--snapshot-count=300",
  "--snapshot-catchup-entries=100",
  "--strict-reconfig-check=false",
  steadyLeader,
];
const newcomers = [
  ["etcd", "quorate"],
  ["quorate", "etcd"],
] as const satisfies readonly (readonly [Kind, Kind])[];

/** Writes half a gigabyte, which a late member can get only by snapshot. */
async function fill(cluster: TestCluster): Promise<void> {
  const value = Buffer.alloc(1_000_000, "v").toString("base64");
  const [first] = cluster.members;
  for (let key = 0; key < 520; key++) {
    const body = JSON.stringify({ key: Buffer.from(`big/${key}`).toString("base64"), value });
    const url = `http://${first!.endpoint}/v3/kv/put`;
    const response = await fetch(url, { method: "POST", body });
    assert.equal(response.status, 200, await response.text());
  }
}

for (const [founder, newcomer] of newcomers) {
  test(`a ${newcomer} member takes a snapshot of 500 MB from ${founder}`, async (t) => {
    const readyMilliseconds = 300_000;
    await using cluster = await TestCluster.start([founder], { flags, readyMilliseconds });
    await fill(cluster);
    const startMs = performance.now();
    const learner = await cluster.add(newcomer, { name: "learner", isLearner: true });
    t.diagnostic(`${Math.round(performance.now() - startMs)} ms from member add to service`);
    assert.match(learner.log, /applied snapshot/);
    await cluster.promote(await cluster.idOf(learner));
    await cluster.sameHash();
  });
}
