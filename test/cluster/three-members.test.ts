// One cluster of real processes, which needs only Node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lightWhenIdle, PutLoad } from "../e2e/put-load.ts";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";

test("three members serve, outlive a kill of their leader, and all have every write when it is back", async () => {
  await using cluster = await TestCluster.start(["quorate", "quorate", "quorate"], {
    flags: [steadyLeader],
  });
  const { members } = cluster;
  await using load = new PutLoad(() => members.map(({ endpoint }) => endpoint), lightWhenIdle);
  await load.more(50);

  const killed = await cluster.leader();
  await killed.kill();
  const successor = await cluster.leader(members.filter((member) => member !== killed));
  await cluster.ask(successor, "put", "written", "meanwhile");
  await load.more(50);

  await killed.restart();
  await load.more(50);
  await load.stop();
  await cluster.sameHash();
  assert.equal(await cluster.ask(killed, "get", "written"), "written\nmeanwhile\n");
  for (const { endpoint } of members) await load.check(endpoint);
});
