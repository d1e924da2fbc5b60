// A log that is older than its database: a copy was put back, or volumes were saved a moment apart. Nobody
// may be told of a write that is not kept.
import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import type { Kind, ServerProcess } from "./server-process.ts";
import { steadyLeader, TestCluster } from "./test-cluster.ts";
import { versionsDecided } from "./progress.ts";

const three = ["quorate", "quorate", "quorate"] as const;

/** Twenty writes more than the log knows of that is put back. */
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

test("a member alone ends with both indexes, and --force-new-cluster in etcd's words", async () => {
  const forced: string[][] = [];
  for (const kind of ["etcd", "quorate"] as const satisfies readonly Kind[]) {
    await using cluster = await TestCluster.start([kind]);
    const [member] = cluster.members;
    await setLogBack(cluster, member!);
    const words = /adjusted commit index (\d+) exceeds the last WAL entry index (\d+)/;
    const indexes = await refusal(member!, words, "--force-new-cluster");
    forced.push(indexes);
    if (kind === "etcd") continue;
    const own = /all up to entry (\d+), the log ends at (\d+)/;
    assert.deepEqual(await refusal(member!, own), indexes);
    assert.ok(Number(indexes[0]) >= Number(indexes[1]) + 20);
  }
  assert.deepEqual(forced[1], forced[0]);
});

test("a former leader catches up from its successor, and keeps what it acknowledges", async () => {
  await using cluster = await TestCluster.start(three, { flags: [steadyLeader] });
  const member = cluster.members[1]!;
  // A leader remembers what a follower had, and raft ends that one, as etcd's does: this one's successor has
  // never heard of it.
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
