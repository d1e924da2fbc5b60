// Several full disks, or one next to another fault, in the orders in which an operator meets them. Writes
// continue while the members with space are a quorum, and no alarm is raised. Needs root.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { bulkTest } from "../support/bulk.ts";
import { untilTrue } from "../support/until.ts";
import { etcdctl, run } from "./command.ts";
import type { ServerProcess } from "./server-process.ts";
import { fill, megabyte, putBytes, smallDisk, storeMegabyte } from "./small-disk.ts";
import { TestCluster } from "./test-cluster.ts";

interface Site {
  readonly cluster: TestCluster;
  readonly disks: readonly string[];
}

/** Each member has a small disk, for all its files or only for one of its directories. */
async function start(
  t: TestContext,
  small: "all" | "log" | "database" = "all",
): Promise<Site | undefined> {
  const disks: string[] = [];
  while (disks.length < (small === "all" ? 3 : 6)) {
    const disk = await smallDisk(t);
    if (disk === undefined) return undefined;
    disks.push(disk);
    t.after(async () => {
      await run("umount", ["-l", disk]);
      rmSync(disk, { recursive: true, force: true });
    });
  }
  const [parents, logs] = [disks.slice(0, 3), disks.slice(3)];
  const logFlags = new Map<string, string[]>();
  const flagsAt = (url: string): string[] => {
    if (small === "all") return [];
    if (!logFlags.has(url)) logFlags.set(url, [`--wal-dir=${join(logs[logFlags.size]!, "wal")}`]);
    return logFlags.get(url)!;
  };
  const cluster = await TestCluster.start(["quorate", "quorate", "quorate"], { parents, flagsAt });
  const logOf = ({ endpoint }: ServerProcess): string =>
    logs[[...logFlags.keys()].indexOf(`http://${endpoint}`)]!;
  return { cluster, disks: small === "log" ? cluster.members.map(logOf) : parents };
}

const hasExited = (member: ServerProcess): Promise<boolean> =>
  Promise.race([member.exited.then(() => true), sleep(0, false)]);

const accepts = (member: ServerProcess): Promise<void> =>
  untilTrue(`${member.name} accepts a write`, () => putBytes(member, "after", 1));

const free = (disk: string): void => rmSync(join(disk, "ballast"), { force: true });

/** Fills the disks while a client writes to each of the members, and keeps writing for `ms`. */
async function fillUnderLoad(
  members: readonly ServerProcess[],
  disks: readonly string[],
  ms: number,
): Promise<void> {
  const until = AbortSignal.timeout(ms);
  const writers = members.map(async (member) => {
    while (!until.aborted) await Promise.all([putBytes(member, "load", 5000), sleep(50)]);
  });
  await sleep(300);
  for (const disk of disks) fill(disk);
  await Promise.all(writers);
}

/** A member that has just decided to exit may still run when its disk is freed. */
async function acceptsOnceFreed(member: ServerProcess): Promise<void> {
  await untilTrue(
    `${member.name} accepts a write, or exits`,
    async () => (await hasExited(member)) || putBytes(member, "after", 1),
  );
  if (!(await hasExited(member))) return;
  assert.match(member.log, /the other members continue without this one/);
  await member.restart();
  await accepts(member);
}

async function recovers({ cluster, disks }: Site): Promise<void> {
  for (const disk of disks) free(disk);
  await Promise.all(cluster.members.map(acceptsOnceFreed));
  assert.equal(await cluster.ctl("alarm", "list"), "");
  await cluster.sameHash();
}

for (const small of ["all", "log", "database"] as const) {
  const register = small === "all" ? test : bulkTest;
  void register(
    `two members with space write, though one was away when the third filled (${small})`,
    async (t) => {
      const site = await start(t, small);
      if (site === undefined) return;
      await using cluster = site.cluster;
      const [full, away, other] = cluster.members;
      await away!.end("SIGTERM");
      await accepts(full!);
      await fillUnderLoad([full!], site.disks.slice(0, 1), 2000);
      const { stderr } = await etcdctl(full!.endpoint, ["put", "refused", "1"]);
      assert.match(stderr, /database space exceeded/);
      await away!.restart();
      for (const member of [away!, other!]) await accepts(member);
      assert.equal((await full!.exited).code, 1);
      for (const member of [away!, other!]) await accepts(member);
      await recovers(site);
    },
  );
}

for (const order of [
  [2, 1, 0],
  [0, 1, 2],
]) {
  bulkTest(`three full disks are freed one by one, in the order ${order.join()}`, async (t) => {
    const site = await start(t);
    if (site === undefined) return;
    await using cluster = site.cluster;
    await fillUnderLoad(cluster.members, site.disks, 6000);
    const exits = await Promise.all(cluster.members.map(hasExited));
    const logs = cluster.members.filter((_, at) => exits[at]).map(({ log }) => log.slice(-2000));
    assert.ok(logs.length <= 1, `a quorum must keep running:\n${logs.join("\n")}`);
    for (const member of cluster.members) {
      if (await hasExited(member)) continue;
      const { stderr } = await etcdctl(member.endpoint, ["put", "refused", "1"]);
      assert.match(stderr, /database space exceeded/);
    }
    const freed: ServerProcess[] = [];
    for (const at of order.slice(0, 2)) {
      free(site.disks[at]!);
      freed.push(cluster.members[at]!);
      await sleep(6000);
    }
    await Promise.all(freed.map(acceptsOnceFreed));
    await recovers(site);
  });
}

bulkTest(
  "a member that cannot write its database stops taking entries, and goes on later",
  async (t) => {
    const site = await start(t, "database");
    if (site === undefined) return;
    await using cluster = site.cluster;
    const [full, away, other] = cluster.members;
    await cluster.moveLeader(other!);
    // The full member is then needed for the quorum, and does not exit.
    await away!.end("SIGTERM");
    fill(site.disks[0]!);
    let written = 0;
    while (written <= 20) await storeMegabyte(other!, `large/${written++}`);
    while (written < 100 && (await putBytes(other!, `large/${written}`, megabyte))) written++;
    t.diagnostic(`${written} MiB were written`);
    assert.ok(written < 70, `${written} MiB`);
    free(site.disks[0]!);
    await accepts(full!);
    await away!.restart();
    await recovers(site);
  },
);
