// Upgrades three members of the last release one at a time, and rolls them back, beside writers.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import packageJson from "../../package.json" with { type: "json" };
import { connect, type Etcd, op } from "../../src/client/index.ts";
import { run } from "../e2e/command.ts";
import type { ServerProcess } from "../e2e/server-process.ts";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";
import { projectRoot } from "../support/project-root.ts";
import { untilTrue } from "../support/until.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { lastRelease, lastVersion } from "../released/releases.ts";
import { releasedBuild, releasedServer } from "./released-build.ts";
import { type Stored, Writers } from "./upgrade-writers.ts";

/** From 20,000 keys on a member writes `member/db.index`, which each version must use or rebuild. */
const oldKeyCount = 21_000;

async function fill(etcd: Etcd, acknowledged: Map<string, Stored>): Promise<void> {
  for (let first = 0; first < oldKeyCount; first += 100) {
    const keys = Array.from({ length: 100 }, (_, at) => `old/${first + at}`);
    const { revision } = await etcd
      .txn()
      .then(...keys.map((key) => op.put(key, key)))
      .commit();
    for (const key of keys) acknowledged.set(key, { value: key, revision });
  }
}

async function versionOf({ endpoint }: ServerProcess): Promise<string | undefined> {
  const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
  return /^quorate_build_info.*version="(.*?)"/m.exec(metrics)?.[1];
}

async function contentsOf({ endpoint }: ServerProcess): Promise<Map<string, Stored>> {
  await using etcd = connect({ endpoints: endpoint, timeoutMs: waitMsMax });
  const entries = await etcd.list({ prefix: "" }).all();
  return new Map(
    entries.map(({ key, text, modRevision }) => [key, { value: text, revision: modRevision }]),
  );
}

/** Every member has each write that was acknowledged before this call, and all have the same history. */
async function compare(cluster: TestCluster, { acknowledged }: Writers): Promise<void> {
  const expected = [...acknowledged];
  for (const member of cluster.members) {
    const contents = await contentsOf(member);
    for (const [key, stored] of expected) {
      assert.deepEqual(contents.get(key), stored, `${key} at ${member.name}`);
    }
  }
  await cluster.sameHash();
}

test("a rolling upgrade from the last release, and back, loses no write", async (t) => {
  const released = await releasedServer(lastRelease);
  await using cluster = await TestCluster.start(["quorate", "quorate", "quorate"], {
    process: { program: released },
    // A member that returns is then also sent a snapshot by the other version.
    flags: ["--snapshot-count=100", "--snapshot-catchup-entries=300", steadyLeader],
  });
  await using etcd = connect({ endpoints: cluster.endpoints.split(","), timeoutMs: waitMsMax });
  await using writers = new Writers(etcd);
  await fill(etcd, writers.acknowledged);

  const stages = [
    { program: undefined, version: packageJson.version },
    { program: released, version: lastVersion },
    { program: undefined, version: packageJson.version },
  ];
  for (const stage of stages) {
    for (const [at, member] of cluster.members.entries()) {
      // The first leaves as the leader. The second stays away long enough to need a snapshot.
      if (at === 0) await cluster.moveLeader(member);
      await member.end("SIGTERM");
      assert.ok(existsSync(join(member.dataDirectory, "member/db.index")));
      if (at === 1) await writers.more(600);
      member.program = stage.program;
      await member.restart();
      assert.equal(await versionOf(member), stage.version);
      // It leads the mixed cluster for a while.
      await cluster.moveLeader(member);
      await writers.more(100);
      await compare(cluster, writers);
    }
  }
  await writers[Symbol.asyncDispose]();
  await compare(cluster, writers);

  const { acknowledged, failed } = writers;
  const [first, ...others] = await Promise.all(cluster.members.map(contentsOf));
  for (const other of others) assert.deepEqual(other, first);
  const unexplained = [...first!.keys()].filter(
    (key) => !acknowledged.has(key) && !failed.has(key),
  );
  assert.deepEqual(unexplained, []);
  // Each write took one revision, so none was applied twice.
  const revisions = new Set([...first!.values()].map(({ revision }) => revision));
  assert.equal(await cluster.sameHash(), 1 + revisions.size);
  const snapshots = cluster.members[1]!.log.match(/"msg":"applied snapshot"/g) ?? [];
  assert.ok(snapshots.length >= stages.length, `${snapshots.length} snapshots were sent`);
  for (const { log } of cluster.members) assert.doesNotMatch(log, /repaired this member/);
  t.diagnostic(`${acknowledged.size - oldKeyCount} puts acknowledged, ${failed.size} failed`);
});

test("a member of the last release catches up from today's log files, whose leader then goes back", async () => {
  const released = await releasedServer(lastRelease);
  await using cluster = await TestCluster.start(["quorate", "quorate", "quorate"], {
    flags: [steadyLeader],
  });
  const [leader, , away] = cluster.members as [ServerProcess, ServerProcess, ServerProcess];
  await cluster.moveLeader(leader);
  await using etcd = connect({ endpoints: leader.endpoint, timeoutMs: waitMsMax });
  // A small database would be cheaper to send than the missed writes.
  for (let at = 0; at < 20; at++) await etcd.put(`large/${at}`, new Uint8Array(1_000_000));
  await cluster.sameHash();
  await away.end("SIGTERM");
  for (let round = 0; round < 60; round++)
    await Promise.all(Array.from({ length: 100 }, (_, at) => etcd.put(`${round}/${at}`, "")));
  away.program = released;
  await away.restart();
  const revision = await cluster.sameHash();
  assert.match(leader.log, /catching up a member from the log files/);
  assert.doesNotMatch(away.log, /applying snapshot/);
  await leader.end("SIGTERM");
  leader.program = released;
  await leader.restart();
  assert.equal(await cluster.sameHash(), revision);
});

test("with the autopilot, auth and backups, the last release and today's share one timeline", async (t) => {
  const released = await releasedBuild(lastRelease);
  const folder = mkdtempSync(join(tmpdir(), "quorate-upgrade-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [store, key, password] = ["backups", "key", "password"].map((name) => join(folder, name));
  writeFileSync(key!, "ab".repeat(32));
  writeFileSync(password!, "secret");
  await using cluster = await TestCluster.start(["quorate", "quorate", "quorate"], {
    process: { program: join(released, "bin/etcd") },
    flags: [
      "--quorate-autopilot",
      `--quorate-root-password-file=${password}`,
      `--quorate-backup-dir=${store}`,
      `--quorate-backup-encryption-key-file=${key}`,
      "--quorate-backup-guard-bootstrap",
      steadyLeader,
    ],
  });
  const { endpoints } = cluster;
  await using etcd = connect({
    endpoints: endpoints.split(","),
    username: "root",
    password: "secret",
    timeoutMs: waitMsMax,
  });
  await using writers = new Writers(etcd);
  const backup = async (build: string, ...words: string[]): Promise<string | undefined> => {
    const flags = [`--dir=${store}`, `--encryption-key-file=${key}`, `--endpoints=${endpoints}`];
    const args = ["backup", ...words, ...flags, "--user=root:secret"];
    const { code, stdout, stderr } = await run(join(build, "bin/quorate"), args);
    if (code !== 0) t.diagnostic(stderr);
    return code === 0 ? stdout : undefined;
  };
  await writers.more(100);
  await untilTrue("a first backup", async () => (await backup(released, "verify")) !== undefined);

  for (const build of [projectRoot, released]) {
    for (const member of cluster.members) {
      await member.end("SIGTERM");
      member.program = join(build, "bin/etcd");
      await member.restart();
      await writers.more(100);
    }
    // Every member has been replaced, so the backup's writer is of this build.
    for (const reader of [projectRoot, released]) {
      assert.ok(await backup(reader, "verify", "--live", "--all"), `${reader} reads ${build}`);
    }
  }
  await writers[Symbol.asyncDispose]();
  assert.equal((JSON.parse((await backup(released, "list", "--json"))!) as unknown[]).length, 1);
  const stored = await etcd.list({ prefix: "new/" }).all();
  const values = new Map(stored.map((entry) => [entry.key, entry.text]));
  for (const [name, { value }] of writers.acknowledged) assert.equal(values.get(name), value, name);
});
