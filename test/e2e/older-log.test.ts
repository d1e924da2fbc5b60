// A log can be older than its database after a partial restore, or after volumes were copied at different
// moments. No write may then be acknowledged and lost.
import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import type { Kind, ServerProcess } from "./server-process.ts";
import { steadyLeader, TestCluster } from "./test-cluster.ts";
import { versionsDecided } from "./progress.ts";

const three = ["quorate", "quorate", "quorate"] as const;

/** Copies the log, makes twenty writes, and puts the copy back. */
async function setLogBack(
  cluster: TestCluster,
  member: ServerProcess,
  end: () => Promise<unknown> = () => member.end("SIGTERM"),
): Promise<void> {
  const log = join(member.dataDirectory, "member/wal");
  await versionsDecided(member.endpoint);
  await cluster.ctl("put", "first", "1");
  cpSync(log, `${log}.old`, { recursive: true });
  for (let at = 0; at < 20; at++) await cluster.ctl("put", "many", String(at));
  await end();
  rmSync(log, { recursive: true });
  cpSync(`${log}.old`, log, { recursive: true });
  rmSync(`${log}.old`, { recursive: true });
}

/** The entries that `member` names when it refuses to start. */
async function refusal(member: ServerProcess, why: RegExp, ...flags: string[]): Promise<string[]> {
  const error = await member.restart(...flags).then(
    () => assert.fail("it started"),
    (failure: Error) => failure.message,
  );
  const found = why.exec(error);
  assert.ok(found, error);
  return found.slice(1);
}

test("a single member exits with both indexes, and with etcd's message for --force-new-cluster", async () => {
  const forced: string[][] = [];
  for (const kind of ["etcd", "quorate"] as const satisfies readonly Kind[]) {
    await using cluster = await TestCluster.start([kind]);
    const [member] = cluster.members;
    await setLogBack(cluster, member!);
    const words = /adjusted commit index (\d+) exceeds the last WAL entry index (\d+)/;
    const indexes = await refusal(member!, words, "--force-new-cluster");
    forced.push(indexes);
    if (kind === "etcd") continue;
    const own = /everything up to entry (\d+), but the log ends at (\d+)/;
    assert.deepEqual(await refusal(member!, own), indexes);
    assert.ok(Number(indexes[0]) >= Number(indexes[1]) + 20);
  }
  assert.deepEqual(forced[1], forced[0]);
});

test("a former leader catches up from its successor, and keeps what it acknowledges", async () => {
  await using cluster = await TestCluster.start(three, { flags: [steadyLeader] });
  const member = cluster.members[1]!;
  // Raft panics on a follower that has lost entries which its leader remembers, as in etcd. A new leader
  // has no such memory.
  await cluster.moveLeader(member);
  await setLogBack(cluster, member, () => member.kill());
  await member.restart();
  await cluster.ask(member, "put", "after", "all");
  assert.match(await cluster.ask(member, "get", "after"), /all/);
  assert.match(await cluster.ask(member, "get", "many", "--consistency=s"), /19/);
  await cluster.sameHash();
  const done = await etcdctl(member.endpoint, ["lease", "grant", "100"]);
  assert.match(done.stdout, /granted with TTL\(100s\)/);
});
