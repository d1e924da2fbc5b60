// Clusters with both Quorate and etcd members. QUORATE_LONG=1 adds the slow tests.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { byTier, firstUnlessLong, isLong } from "../tier.ts";
import { lightWhenIdle, PutLoad } from "./put-load.ts";
import { type Kind, type ServerProcess } from "./server-process.ts";
import { steadyLeader, TestCluster } from "./test-cluster.ts";

/** With these flags a late member needs a snapshot. */
const flags = [
  `--snapshot-count=${byTier(60, 300)}`,
  `--snapshot-catchup-entries=${byTier(20, 100)}`,
  "--strict-reconfig-check=false",
  steadyLeader,
];
/** The writes between two steps of a test. */
const stepWrites = byTier(25, 100);
const badLine = /"level":"(?:fatal|panic|dpanic)"|found data corruption|CORRUPT|mismatch/;
const loadOn = (cluster: TestCluster): PutLoad =>
  new PutLoad(() => cluster.members.map(({ endpoint }) => endpoint), {
    pauseMilliseconds: 5,
    ...lightWhenIdle,
  });

/** Every member leads once, and all serve meanwhile. */
async function eachLeads(cluster: TestCluster, load: PutLoad): Promise<void> {
  for (const member of cluster.members) {
    await cluster.moveLeader(member);
    await load.more(stepWrites);
    const granted = await cluster.ask(member, "lease", "grant", "60");
    const [, lease = ""] = /lease ([0-9a-f]+) granted/.exec(granted) ?? [];
    for (const other of cluster.members) {
      assert.match(await cluster.ask(other, "lease", "keep-alive", "--once", lease), /TTL\(60\)/);
      assert.match(await cluster.ask(other, "lease", "timetolive", lease), /TTL\(60s\)/);
    }
    await cluster.sameHash();
  }
}

async function finish(cluster: TestCluster, load: PutLoad): Promise<void> {
  await load.stop();
  await cluster.sameHash();
  for (const member of cluster.members) await load.check(member.endpoint);
  for (const { name, log } of cluster.members) {
    const bad = log.split("\n").filter((line) => badLine.test(line));
    assert.deepEqual(bad, [], `what ${name} logged`);
  }
}

/** Stops a member gracefully, and starts the other implementation on its data. */
async function replace(cluster: TestCluster, member: ServerProcess, kind: Kind): Promise<void> {
  await member.end("SIGTERM");
  await member.handOver(kind);
  await cluster.leader();
}

const layouts: readonly (readonly Kind[])[] = [
  ["quorate", "etcd", "quorate"],
  ["etcd", "etcd", "quorate"],
];

for (const kinds of firstUnlessLong(1, layouts)) {
  test(`${kinds.join(", ")}: each leads in turn, and all hold the same`, async () => {
    await using cluster = await TestCluster.start(kinds, { flags });
    await using load = loadOn(cluster);
    await eachLeads(cluster, load);
    await finish(cluster, load);
  });
}

test("members are replaced one by one by the other kind and back; no write is lost", async () => {
  await using cluster = await TestCluster.start(["etcd", "etcd", "etcd"], { flags });
  await using load = loadOn(cluster);
  await load.more(stepWrites);
  for (const kind of ["quorate", "etcd"] as const) {
    for (const member of cluster.members) {
      await replace(cluster, member, kind);
      await load.more(stepWrites);
      await cluster.sameHash();
    }
  }
  await finish(cluster, load);
});

const newcomers = [
  ["etcd", "quorate"],
  ["quorate", "etcd"],
] as const satisfies readonly (readonly [Kind, Kind])[];

for (const [founder, newcomer] of newcomers) {
  test(`a learner of ${newcomer} joins a cluster of ${founder} by snapshot and is promoted`, async () => {
    await using cluster = await TestCluster.start([founder], { flags });
    await using load = new PutLoad(() => [cluster.members[0]!.endpoint], {
      pauseMilliseconds: 0,
      ...lightWhenIdle,
    });
    await load.more(byTier(180, 900));
    const learner = await cluster.add(newcomer, { name: "learner", isLearner: true });
    assert.match(learner.log, /applied snapshot/);
    await cluster.promote(await cluster.idOf(learner));
    await cluster.moveLeader(learner);
    await load.more(stepWrites);
    await finish(cluster, load);
  });
}

test("etcd's corruption check finds nothing among members of both kinds", async () => {
  const checking = [
    "--corrupt-check-time=1s",
    "--feature-gates=CompactHashCheck=true",
    "--compact-hash-check-time=1s",
  ];
  await using cluster = await TestCluster.start(["etcd", "quorate", "etcd"], {
    flags: [...flags, ...checking],
  });
  await using load = loadOn(cluster);
  await cluster.moveLeader(cluster.members[0]!);
  const endMs = performance.now() + (isLong ? 600_000 : 4_000);
  while (performance.now() < endMs) {
    await load.more(20);
    await pause(500);
    const statuses = await cluster.statuses();
    const revision = statuses?.[0]?.revision ?? 2;
    await cluster.ask(cluster.members[0]!, "compact", String(revision - 1));
  }
  assert.equal(await cluster.ctl("alarm", "list"), "");
  await finish(cluster, load);
});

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

for (const [founder, newcomer] of isLong ? newcomers : []) {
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
