// Starts Quorate on directories that need etcd 3.4, an early 3.6 or our own last release to make them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AgedCluster, holdFlag, type Program } from "../past/aged-cluster.ts";
import { type EventName, events, restoreFiles } from "../past/events.ts";
import { served } from "../past/served.ts";
import { quorate } from "../past/story.ts";
import { oldRestoreTool } from "../peers/old-etcd.ts";
import { untilTrue } from "../until.ts";
import { releasedServer, releases } from "./released-build.ts";

const sceneOf = (cluster: AgedCluster, program: Program): Parameters<typeof events.write>[0] => ({
  cluster,
  below: (limit) => Math.min(1, limit - 1),
  newcomer: () => ({ program, flags: [] }),
});

async function clusterWith(program: Program, ...past: EventName[]): Promise<AgedCluster> {
  const cluster = new AgedCluster();
  try {
    await cluster.found(program, 1);
    for (const name of past) await events[name](sceneOf(cluster, program));
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

test("a stopped cluster of etcd 3.4 opens, but its version cannot be held", async () => {
  await using cluster = await clusterWith("3.4.13", "write", "grow", "lease", "move", "probe");
  await cluster.reaches("3.4.0");
  const before = await served(cluster);
  await assert.rejects(
    cluster.swap(cluster.members, "quorate", holdFlag),
    /only 3.5 or 3.6 can be held/,
  );
  await cluster.start(cluster.members, { flags: [] });
  assert.deepEqual(await served(cluster), before);
});

test("our own snapshot starts after etcdctl 3.4 has restored it with a new token", async () => {
  await using cluster = await clusterWith("quorate", "write", "grow");
  await cluster.reaches("3.7.0");
  const before = await served(cluster);
  await restoreFiles(sceneOf(cluster, "quorate"), oldRestoreTool("3.4.13"));
  assert.deepEqual({ ...(await served(cluster)), members: [] }, { ...before, members: [] });
});

test("a dead member that came back in etcd 3.6 is refused, until it is removed", async () => {
  await using cluster = await clusterWith("3.5.16", "write", "restoreBy34", "write");
  const [{ ID }] = (await cluster.list()) as [{ ID: string; peerURLs: string[] }];
  await cluster.swap(cluster.members, "3.6.8");
  await cluster.reaches("3.6.0");
  await untilTrue("it has a storage version", () =>
    /updated storage version/.test(cluster.members[0]!.server.log),
  );
  const dead = (await cluster.list()).find((member) => member.ID !== ID)!;
  const remedy = `member remove ${BigInt(dead.ID).toString(16)}`;
  await assert.rejects(
    cluster.swap(cluster.members, "quorate"),
    new RegExp(`no member in the log.*${remedy}`),
  );
  await cluster.start(cluster.members, { program: "3.6.8" });
  await cluster.call("cluster/member/remove", { ID: dead.ID });
  const before = await served(cluster);
  await cluster.swap(cluster.members, "quorate");
  assert.deepEqual(await served(cluster), before);
});

test("directories whose voters 0.4.0 made learners keep opening, and the doctor's advice mends them", async () => {
  await using cluster = await clusterWith("3.5.16", "grow", "grow", "write");
  const before = await served(cluster);
  await cluster.stop(cluster.members);
  const released = await releasedServer(releases["0.4.0"]);
  await Promise.all(
    cluster.members.map(({ server, settings }) => {
      settings.program = "quorate";
      server.program = released;
      return server.restart();
    }),
  );
  for (const [at, member] of cluster.members.entries())
    Object.assign(member, { isUp: true, isLearner: at > 0 });
  await cluster.reaches("3.7.0");
  await cluster.swap(cluster.members, "quorate");
  const { stdout } = await quorate(cluster, "doctor");
  assert.equal(stdout.match(/member\s+promote\s+[0-9a-f]+/g)?.length, 2, stdout);
  for (const learner of cluster.members.slice(1)) await cluster.promote(learner);
  assert.deepEqual(await served(cluster), before);
});
