// Catching up from the log's files after restores, forced starts and a second bootstrap, where two logs
// can have the same indexes and terms, and different data.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../sim/disk/disk-host.ts";
import type { SimMember } from "../../sim/member/member.ts";
import { clusterNames, databasePath, directory } from "../../sim/member/settings.ts";
import { encodeConfChangeContext } from "../../src/core/membership/index.ts";
import { makeConfChange } from "../../src/core/proto/index.ts";
import { ConfChangeType } from "../../src/core/raft/index.ts";
import { readWholeFile, silentLog, writeWholeFile } from "../../src/io/host/index.ts";
import { restoreSnapshot } from "../../src/offline/index.ts";
import { sampleOr } from "../support/bulk.ts";
import { untilTrue } from "../support/until.ts";
import { AwayCluster, has, putOf } from "./away-cluster.ts";

const seeds = Array.from({ length: sampleOr(4, 20) }, (_, at) => at + 1);

const clusterOf = (seed: number): AwayCluster =>
  new AwayCluster({ seed, segmentBytes: seed % 2 === 0 ? 8192 : 65_536 });

async function backUp(cluster: AwayCluster, prefix: string): Promise<Uint8Array> {
  await cluster.write(prefix, 1 + cluster.random.below(20));
  await cluster.run(2000);
  return readWholeFile(cluster.leader.disk, databasePath);
}

async function restore(cluster: AwayCluster, old: SimMember, backup: Uint8Array): Promise<void> {
  const { disk, index } = cluster.wipe(old);
  const { token, ...names } = clusterNames(3, index);
  writeWholeFile(disk, "/backup", backup);
  let isDone = false;
  const restoring = restoreSnapshot({
    ...names,
    disk,
    clock: { ...diskHost().clock, soon: queueMicrotask, later: queueMicrotask },
    random: cluster.random,
    log: silentLog,
    snapshotPath: "/backup",
    dataDirectory: "/restored",
    initialClusterToken: token,
    skipHashCheck: true,
  }).finally(() => (isDone = true));
  // A restore runs on the real clock, and its disk on the simulated one.
  await untilTrue("the restore ends", () => cluster.run(100, () => isDone));
  await restoring;
  disk.rmtree(directory);
  disk.rename("/restored/member", directory);
  disk.settleEverything();
}

/** Kills a follower, writes, and perhaps changes the leader. */
async function miss(cluster: AwayCluster, away: SimMember): Promise<void> {
  away.kill({ power: cluster.random.below(2) === 0 });
  await cluster.run(2000);
  await cluster.write(`missed${away.lives}.`, 30 + cluster.random.below(30));
  if (cluster.random.below(2) === 0) return;
  const others = cluster.members.filter((member) => member.isUp);
  for (const member of others) member.kill({ power: true });
  await cluster.start(others);
  await cluster.write("later", 20);
}

for (const seed of seeds) {
  test(`seed ${seed}: after a restore, a member without that backup gets a snapshot, and later entries`, async () => {
    const cluster = clusterOf(seed);
    const { members } = cluster;
    await cluster.begin();
    const older = await backUp(cluster, "older");
    const newer = await backUp(cluster, "newer");
    if (seed % 4 < 2) await restore(cluster, members[2]!, older);
    else cluster.wipe(members[2]!);
    for (const member of members.slice(0, 2)) await restore(cluster, member, newer);
    await cluster.start(members.slice(0, 2));
    await cluster.run(5000);
    await cluster.write("restored", 40);
    const late = members[2]!;
    assert.equal(await cluster.bringBack(late), "snapshot");
    assert.ok(has(late, "newer0"));
    await cluster.run(5000);
    await cluster.write("level", 3);
    await cluster.run(500);
    await miss(cluster, late);
    assert.equal(await cluster.bringBack(late), "log");
  });

  test(`seed ${seed}: a member of an earlier bootstrap is not sent the entries of the later one`, async () => {
    const cluster = clusterOf(seed);
    const survivor = await cluster.begin();
    await cluster.write("old", 20);
    await cluster.run(500);
    cluster.cutOff(survivor);
    // Go's etcd does not ask its peers whether they remember it.
    const { server } = survivor;
    server!.loop.ticker.stop();
    const others = cluster.members
      .filter((one) => one !== survivor)
      .map((one) => cluster.wipe(one));
    await cluster.start(others);
    await cluster.run(5000);
    // The version is set only once all members have been reached.
    const version = Uint8Array.of(10, 5, ...Buffer.from("3.7.0"));
    await cluster.propose("clusterVersionSet", version);
    await cluster.write("new", 60);
    const { catchUp } = cluster.leader.server!;
    cluster.reconnect();
    await cluster.run(5000);
    assert.equal(catchUp.counts.log, 0);
    assert.equal(cluster.endings.get(survivor)?.name, "FoundedAnewError");
  });

  test(`seed ${seed}: after a forced start, a new member is sent the entries that replaced the dropped ones`, async () => {
    const cluster = clusterOf(seed);
    await cluster.begin();
    const forced = cluster.leader;
    const [first, second] = cluster.members.filter((member) => member !== forced);
    for (const member of [first!, second!]) member.kill({ power: false });
    for (let count = 20 + cluster.random.below(100); count > 0; count--)
      forced.server!.loop.propose("upkeep", "put", putOf("dropped", 100), () => {});
    await cluster.run(100);
    forced.kill({ power: false });
    forced.start({ forceNewCluster: true });
    assert.ok(await cluster.run(10_000, () => forced.isReady));
    const id = 77n;
    const member = { id, name: "", peerUrls: ["http://new:2380"], clientUrls: [], isLearner: true };
    const context = encodeConfChangeContext({ member, isPromote: false });
    const type = ConfChangeType.ConfChangeAddLearnerNode;
    forced.server!.raft.proposeConfChange(makeConfChange({ type, nodeId: id, context }));
    await cluster.write("forced", 2);
    const added = cluster.replace(first!, id);
    await cluster.bringBack(added);
    await cluster.run(2000);
    await cluster.write("level", 1);
    await cluster.run(500);
    await miss(cluster, added);
    assert.equal(await cluster.bringBack(added), "log");
    assert.equal(has(added, "dropped"), false);
  });
}
