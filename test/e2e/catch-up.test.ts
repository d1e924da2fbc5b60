// With default flags, a member that has missed more than 5,000 entries gets them from the leader's log files.
import assert from "node:assert/strict";
import { test } from "node:test";
import { clientOf } from "../backup/site.ts";
import { untilTrue } from "../support/until.ts";
import { bothKinds, type ServerProcess } from "./server-process.ts";
import { steadyLeader, TestCluster } from "./test-cluster.ts";

const writers = 50;
const megabyte = 1_000_000;

async function write(member: ServerProcess, prefix: string, count: number): Promise<void> {
  await using etcd = clientOf(member);
  const writing = async (_: unknown, writer: number): Promise<void> => {
    for (let at = writer; at < count; at += writers) await etcd.put(`${prefix}/${at}`, `${at}`);
  };
  await Promise.all(Array.from({ length: writers }, writing));
}

async function writeLarge(member: ServerProcess, count: number): Promise<void> {
  await using etcd = clientOf(member);
  for (let at = 0; at < count; at++)
    await etcd.put(`large/${at}`, new Uint8Array(megabyte).fill(at));
}

async function catchUpsOf({ endpoint }: ServerProcess): Promise<string[]> {
  const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
  return metrics.match(/^quorate_catch_up.*/gm) ?? [];
}

/** Starts a cluster whose first member leads, and whose third has been killed. */
async function withAbsent(kind: ServerProcess["kind"]): Promise<TestCluster> {
  const cluster = await TestCluster.start(["quorate", "quorate", kind], { flags: [steadyLeader] });
  const [leader, , away] = cluster.members as [ServerProcess, ServerProcess, ServerProcess];
  await cluster.moveLeader(leader);
  await untilTrue("the cluster has its version", () => /cluster-version":"3\.7/.test(leader.log));
  await writeLarge(leader, 20);
  await cluster.sameHash();
  await away.kill();
  return cluster;
}

const wasSentSnapshot = ({ log }: ServerProcess): boolean => log.includes("applying snapshot");

for (const kind of bothKinds) {
  test(`a returning ${kind} is sent entries by a new leader, whose directory Go's etcd then takes over`, async () => {
    await using cluster = await withAbsent(kind);
    const [old, leader, away] = cluster.members as [ServerProcess, ServerProcess, ServerProcess];
    await write(old, "missed", 3000);
    await cluster.ask(old, "move-leader", (await cluster.idOf(leader)).toString(16));
    await write(leader, "later", 3000);
    await away.restart();
    await cluster.sameHash();
    assert.equal(wasSentSnapshot(away), false);
    assert.match(leader.log, /catching up a member from the log files.*"entries":60\d\d/);
    await untilTrue("the leader reports the end", () => leader.log.includes("has caught up"));
    assert.deepEqual(await catchUpsOf(leader), [
      'quorate_catch_ups_total{way="log"} 1',
      'quorate_catch_ups_total{way="snapshot"} 0',
    ]);
    for (const member of [leader, away]) {
      await member.kill();
      await member.handOver("etcd");
    }
    await write(await cluster.leader(), "last", 10);
    await cluster.sameHash();
  });
}

test("large entries that have left the memory are sent from the files, across a segment's end", async () => {
  await using cluster = await withAbsent("etcd");
  const [leader, , away] = cluster.members as [ServerProcess, ServerProcess, ServerProcess];
  await writeLarge(leader, 70);
  await away.restart();
  await cluster.sameHash();
  assert.equal(wasSentSnapshot(away), false);
  assert.match(leader.log, /catching up a member from the log files/);
});

test("a new member is sent a snapshot, and the leader says why", async () => {
  await using cluster = await TestCluster.start(["quorate"]);
  const leader = cluster.members[0]!;
  await write(leader, "key", 5200);
  const added = await cluster.add("quorate", { name: "added" });
  await cluster.sameHash();
  assert.equal(wasSentSnapshot(added), true);
  assert.match(
    leader.log,
    /catching up a member with a snapshot.*"reason":"the member has no entry/,
  );
});
