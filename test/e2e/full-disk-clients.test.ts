// One full disk among three, as Go's client with all endpoints sees it. A supervisor keeps restarting
// the member. Needs root.
import assert from "node:assert/strict";
import { rmSync, statSync, truncateSync } from "node:fs";
import { test, type TestContext } from "node:test";
import { bulkTest } from "../support/bulk.ts";
import { run } from "./command.ts";
import { underLoad } from "./restart-load.ts";
import type { Kind } from "./server-process.ts";
import { fill, megabyte, smallDisk, storeMegabyte } from "./small-disk.ts";
import { steadyLeader, TestCluster } from "./test-cluster.ts";

interface Accident {
  readonly role: "leader" | "follower";
  readonly freeMegabytes: number;
  readonly others: Kind;
}

const exitText = /no space left on device; the other members continue without this one/;

interface Site extends AsyncDisposable {
  readonly cluster: TestCluster;
  /** The first member's. */
  readonly disk: string;
}

async function start(t: TestContext, others: Kind): Promise<Site | undefined> {
  const disk = await smallDisk(t);
  if (disk === undefined) return undefined;
  t.after(async () => {
    await run("umount", ["-l", disk]);
    rmSync(disk, { recursive: true, force: true });
  });
  const options = { parents: [disk], flags: [steadyLeader] };
  const cluster = await TestCluster.start(["quorate", others, others], options);
  return { cluster, disk, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
}

function leaveFree(disk: string, megabytes: number): string {
  const ballast = fill(disk);
  truncateSync(ballast, statSync(ballast).size - megabytes * megabyte);
  return ballast;
}

async function check(t: TestContext, { role, freeMegabytes, others }: Accident): Promise<void> {
  await using site = await start(t, others);
  if (site === undefined) return;
  const { cluster, disk } = site;
  const [full, other] = cluster.members;
  await cluster.moveLeader(role === "leader" ? full! : other!);
  let ballast = "";
  const filling = await underLoad(cluster.endpoints, async () => {
    // The member is frozen, so that it never sees less space than is meant.
    process.kill(full!.pid, "SIGSTOP");
    ballast = leaveFree(disk, freeMegabytes);
    process.kill(full!.pid, "SIGCONT");
    await storeMegabyte(other!, "large");
    assert.equal((await full!.exited).code, 1);
  });
  t.diagnostic(`${filling.failedPuts} of ${filling.puts} puts failed`);
  assert.match(full!.log, exitText);
  const seen = `${JSON.stringify(filling)}\n${full!.log.slice(-3000)}`;
  assert.deepEqual([filling.failedGets, filling.lost, filling.twice], [0, 0, 0], seen);
  // Without any space, the writes in flight cannot be applied.
  const errors = Object.keys(filling.errors);
  const unexcused = errors.filter((text) => freeMegabytes > 0 || !/server stopped/.test(text));
  assert.deepEqual(unexcused, []);

  const loggedBefore = full!.log.length;
  const restarting = await underLoad(cluster.endpoints, async () => {
    for (const _ of [1, 2]) await assert.rejects(full!.restart(), exitText);
  });
  assert.deepEqual([restarting.errors, restarting.lost], [{}, 0]);
  assert.doesNotMatch(full!.log.slice(loggedBefore), /became (pre-)?candidate/);

  rmSync(ballast);
  await full!.restart();
  await cluster.sameHash();
  assert.equal(await cluster.ctl("alarm", "list"), "");
}

const accidents: readonly Accident[] = [
  { role: "follower", freeMegabytes: 10, others: "quorate" },
  { role: "leader", freeMegabytes: 0, others: "etcd" },
  { role: "leader", freeMegabytes: 10, others: "quorate" },
  { role: "leader", freeMegabytes: 0, others: "quorate" },
  { role: "follower", freeMegabytes: 0, others: "quorate" },
  { role: "follower", freeMegabytes: 10, others: "etcd" },
];

for (const [at, accident] of accidents.entries()) {
  const { role, freeMegabytes, others } = accident;
  void (at < 2 ? test : bulkTest)(
    `a ${role} with ${freeMegabytes} MB free, next to ${others}, fails only requests in flight`,
    (t) => check(t, accident),
  );
}

for (const freeMegabytes of [10, 0]) {
  bulkTest(
    `with ${freeMegabytes} MB free, a start defragments if it can, and otherwise exits`,
    async (t) => {
      await using site = await start(t, "quorate");
      if (site === undefined) return;
      const { cluster, disk } = site;
      const [full] = cluster.members;
      for (let at = 0; at < 30; at++) await storeMegabyte(full!, "large");
      await cluster.ask(full!, "compact", "--physical", "31");
      await full!.end("SIGTERM");
      leaveFree(disk, freeMegabytes);
      // Without any space, the defragmentation may fail.
      await full!.restart().catch((error: unknown) => {
        assert.equal(freeMegabytes, 0, String(error));
        assert.match(String(error), exitText);
      });
      assert.match(full!.log, /defragment/);
    },
  );
}
