// Each rule and bound for catching a member up from the log's files, in a simulated cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimMember } from "../../sim/member/member.ts";
import { walDirectory } from "../../sim/member/settings.ts";
import * as proto from "../../src/core/proto/index.ts";
import { type Message, MessageType } from "../../src/core/raft/index.ts";
import { verifyWal, newestSnapshotEntry, validSnapshotEntries } from "../../src/io/wal/index.ts";
import { AwayCluster, type AwayOptions, putOf, segmentsOf } from "./away-cluster.ts";

const purgeMs = 31_000;

/** A follower is killed, and misses what `meanwhile` does, and 100 puts. */
async function afterAbsence(
  options: AwayOptions = {},
  meanwhile = async (_cluster: AwayCluster, _away: SimMember): Promise<unknown> => undefined,
): Promise<{ cluster: AwayCluster; away: SimMember }> {
  const cluster = new AwayCluster(options);
  const away = await cluster.begin();
  await cluster.run(500);
  away.kill({ power: false });
  await meanwhile(cluster, away);
  await cluster.write("missed", 100);
  await cluster.run(purgeMs);
  return { cluster, away };
}

/** Calls `see` with each message that the member sends. It returns false to drop one. */
function intercept({ server }: SimMember, see: (message: Message) => boolean): void {
  const { transport } = server!.peers!;
  const send = transport.send.bind(transport);
  transport.send = (messages) => send(messages.filter(see));
}

/** Makes each read of the member's log files wait for `load`. */
function slowDown({ disk }: SimMember, load: (done: () => void) => void): void {
  const open = disk.open.bind(disk);
  disk.open = (path, options) => {
    const file = open(path, options);
    const prefetch = (_extents: unknown, done: () => void): void => load(done);
    return path.endsWith(".wal") ? Object.assign(file, { prefetch }) : file;
  };
}

const alarmOf = (action: proto.AlarmAction): Uint8Array =>
  proto.encodeAlarmRequest({ action, memberID: 1n, alarm: proto.AlarmType.NOSPACE });

const setQuota = ({ server }: SimMember, quotaBackendBytes: number): unknown =>
  Object.assign(server!.options, { quotaBackendBytes });

/** The database grows by a megabyte, and shrinks again. */
async function swell(cluster: AwayCluster): Promise<void> {
  await cluster.write("large", 20, 50_000);
  await cluster.run(1500);
  await shrink(cluster);
}

async function fillAndShrink(cluster: AwayCluster): Promise<void> {
  await cluster.write("large", 80, 50_000);
  await cluster.run(1500);
  await shrink(cluster);
}

async function shrink(cluster: AwayCluster): Promise<void> {
  const keys = { key: Buffer.from("large"), rangeEnd: Buffer.from("largf"), prevKv: false };
  await cluster.propose("deleteRange", proto.encodeDeleteRangeRequest(keys));
  await cluster.write("after", 1);
  const { store, backend } = cluster.leader.server!;
  const compaction = { revision: store.currentRevision, physical: false };
  await cluster.propose("compaction", proto.encodeCompactionRequest(compaction));
  await cluster.run(3000);
  backend.durable.defragment(() => {});
  await cluster.run(3000);
  assert.ok(backend.sizeBytes() < 300_000, `${backend.sizeBytes()} bytes are left`);
}

test("a leader keeps the files for a member that is away, sends from them, and then purges them", async () => {
  const { cluster, away } = await afterAbsence();
  const { leader } = cluster;
  assert.ok(segmentsOf(leader).length > 7);
  assert.equal(await cluster.bringBack(away), "log");
  assert.deepEqual(leader.server!.catchUp.counts, { log: 1, snapshot: 0 });
  await cluster.run(purgeMs);
  assert.equal(segmentsOf(leader).length, 5);
  assert.deepEqual(leader.server!.catchUp.status(), []);
});

test("no files are kept if a snapshot is cheaper, the disk is short, or few entries were asked for", async () => {
  const short = { spareBytes: Number.MAX_SAFE_INTEGER };
  for (const sizes of [{ snapshotWeight: 0.01 }, short, { entriesMin: 6 }]) {
    const { cluster, away } = await afterAbsence({ sizes });
    assert.equal(segmentsOf(cluster.leader).length, 5);
    assert.equal(await cluster.bringBack(away), "snapshot");
  }
});

test("a value below the default gives a snapshot, although the files have the entries", async () => {
  const { cluster, away } = await afterAbsence({ segmentBytes: 1 << 20, sizes: { entriesMin: 6 } });
  assert.equal(await cluster.bringBack(away), "snapshot");
});

test("kept files are given up within seconds when the disk fills", async () => {
  const { cluster } = await afterAbsence({ sizes: { spareBytes: 1_000_000 } });
  cluster.leader.fillDisk(500_000);
  await cluster.run(2000);
  assert.equal(segmentsOf(cluster.leader).length, 5);
});

test("a new leader keeps its own files, and finds in few probes where a deposed leader's log differs", async () => {
  const cluster = new AwayCluster({ segmentBytes: 8192 });
  await cluster.begin();
  await cluster.write("purged", 400);
  await cluster.run(purgeMs);
  const old = cluster.leader;
  const restartOthers = async (): Promise<void> => {
    const others = cluster.members.filter((member) => member !== old);
    for (const member of others) member.kill({ power: false });
    await cluster.start(others);
  };
  cluster.cutOff(old);
  for (let at = 0; at < 80; at++)
    old.server!.loop.propose("upkeep", "put", putOf("lost", 1), () => {});
  await cluster.run(100);
  old.kill({ power: false });
  cluster.reconnect();
  await restartOthers();
  await cluster.write("missed", 100);
  await restartOthers();
  await cluster.write("later", 300);
  await cluster.run(purgeMs);
  let rejections = 0;
  old.start();
  await cluster.run(1000, () => old.isUp);
  intercept(old, ({ reject }) => ((rejections += Number(reject)), true));
  assert.equal(await cluster.bringBack(old), "log");
  assert.ok(rejections <= 5, `${rejections} rejections`);
});

test("a range that raises an alarm, or sets the cluster version, costs a snapshot", async () => {
  const version = proto.encodeClusterVersionSetRequest({ ver: "3.7.0" });
  for (const meanwhile of [
    (cluster: AwayCluster) => cluster.propose("clusterVersionSet", version),
    async (cluster: AwayCluster) => {
      await cluster.propose("alarm", alarmOf(proto.AlarmAction.ACTIVATE));
      await cluster.propose("alarm", alarmOf(proto.AlarmAction.DEACTIVATE));
    },
  ]) {
    const { cluster, away } = await afterAbsence({}, meanwhile);
    assert.equal(await cluster.bringBack(away), "snapshot");
  }
});

test("a cluster of version 3.5 sends a snapshot", async () => {
  const { cluster, away } = await afterAbsence({ labelsLike: "3.5" });
  assert.equal(await cluster.bringBack(away), "snapshot");
});

test("a database that was near the quota and has shrunk is sent as a snapshot", async () => {
  const { cluster, away } = await afterAbsence({}, swell);
  setQuota(cluster.leader, 1_800_000);
  assert.equal(await cluster.bringBack(away), "snapshot");
});

test("a member raises no alarm for missed entries that exceed its quota, but for a current one", async () => {
  const { cluster, away } = await afterAbsence({}, async (running) => {
    await running.write("large", 20, 50_000);
    await running.write("small", 100);
    const keys = { key: Buffer.from("none"), rangeEnd: Buffer.from(""), prevKv: false };
    await running.propose("deleteRange", proto.encodeDeleteRangeRequest(keys));
  });
  away.start();
  await cluster.run(1000, () => away.isUp);
  setQuota(away, 1);
  assert.equal(await cluster.bringBack(away), "log");
  await cluster.run(2000);
  const { alarms } = cluster.leader.server!;
  assert.equal(alarms.isRaised(proto.AlarmType.NOSPACE), false);
  await cluster.write("current", 1);
  await cluster.run(2000);
  assert.equal(alarms.isRaised(proto.AlarmType.NOSPACE), true);
});

for (const restarts of [false, true])
  test(`a member that missed entries have filled defragments, and raises no alarm${restarts ? ", also after a restart" : ""}`, async () => {
    const { cluster, away } = await afterAbsence({ segmentBytes: 1 << 20 }, fillAndShrink);
    if (restarts) {
      await cluster.bringBack(away);
      await cluster.run(2000);
      away.kill({ power: false });
    }
    away.start();
    await cluster.run(1000, () => away.isUp);
    setQuota(away, 3_000_000);
    assert.equal(await cluster.bringBack(away), "log");
    for (const name of ["at once", "later"]) {
      await cluster.write(name, 5);
      await cluster.run(11_000);
    }
    const { alarms } = cluster.leader.server!;
    assert.equal(alarms.isRaised(proto.AlarmType.NOSPACE), false);
    assert.ok(away.server!.backend.sizeBytes() < 500_000);
    await cluster.write("current", 80, 50_000).catch(() => {});
    await cluster.run(2000);
    assert.equal(alarms.isRaised(proto.AlarmType.NOSPACE), true);
  });

test("a member that misses entries again while it defragments raises no alarm", async () => {
  const { cluster, away } = await afterAbsence({ segmentBytes: 1 << 20 }, fillAndShrink);
  away.start();
  await cluster.run(1000, () => away.isUp);
  setQuota(away, 3_000_000);
  const { durable } = away.server!.backend;
  const defragment = durable.defragment.bind(durable);
  let finish: (() => void) | undefined;
  durable.defragment = (done) => {
    durable.defragment = defragment;
    defragment((...result) => (finish = () => done(...result)));
  };
  await cluster.bringBack(away);
  await cluster.run(10_000, () => finish !== undefined);
  let isCut = true;
  const { memberId } = away.server!;
  intercept(cluster.leader, ({ to }) => !isCut || to !== memberId);
  await fillAndShrink(cluster);
  isCut = false;
  await cluster.bringBack(away);
  await cluster.run(2000);
  finish!();
  for (const name of ["at once", "later"]) {
    await cluster.write(name, 5);
    await cluster.run(11_000);
  }
  assert.equal(cluster.leader.server!.alarms.isRaised(proto.AlarmType.NOSPACE), false);
  assert.ok(away.server!.backend.sizeBytes() < 500_000);
});

test("a damaged file costs a snapshot, and is purged so that Go's etcd can read the rest", async () => {
  const { cluster, away } = await afterAbsence({ segmentBytes: 8192 });
  const { leader } = cluster;
  const location = { disk: leader.disk, directory: walDirectory };
  leader.disk.open(`${walDirectory}/${segmentsOf(leader)[0]!}`).write(Uint8Array.of(9, 9), 5000);
  assert.throws(() => validSnapshotEntries(location));
  assert.equal(await cluster.bringBack(away), "snapshot");
  await cluster.run(purgeMs);
  assert.ok(validSnapshotEntries(location).length > 0);
  verifyWal(location, newestSnapshotEntry(location)!);
});

test("a read that hangs costs a snapshot, and a slow one does not", async () => {
  for (const [ms, way] of [
    [1e9, "snapshot"],
    [300, "log"],
  ] as const) {
    const { cluster, away } = await afterAbsence({ sizes: { progressMs: Infinity } });
    let reading = 0;
    slowDown(cluster.leader, (done) => {
      assert.equal(++reading, 1);
      cluster.leader.clock!.after(ms, () => (reading--, done()));
    });
    assert.equal(await cluster.bringBack(away), way);
  }
});

test("a member that does not get closer is sent a snapshot", async () => {
  const { cluster, away } = await afterAbsence();
  slowDown(cluster.leader, (done) => cluster.leader.clock!.after(900, done));
  away.start();
  for (let second = 0; second < 30 && away.installs === 0; second++) {
    await cluster.write(`more${second}.`, 10);
    await cluster.run(1000);
  }
  assert.equal(away.installs, 1);
  await cluster.settle();
});

test("an append from the files has the commit index of the moment at which it is sent", async () => {
  const { cluster, away } = await afterAbsence();
  const { server, clock } = cluster.leader;
  slowDown(cluster.leader, (done) => clock!.after(50, done));
  const lags: number[] = [];
  intercept(cluster.leader, ({ type, to, commit }) => {
    if (type === MessageType.MsgApp && to === away.id) lags.push(server!.raft.committed - commit);
    return true;
  });
  away.start();
  await cluster.run(500);
  assert.equal(server!.catchUp.status()[0]?.way, "log");
  await cluster.write("more", 30);
  assert.equal(await cluster.bringBack(away), "log");
  assert.ok(lags.length > 20 && lags.every((lag) => lag <= 1), lags.join());
});

test("a missed login gives no token if a snapshot would have replaced it", async () => {
  const cluster = new AwayCluster();
  const away = await cluster.begin();
  const [name, role] = ["root", "root"];
  const user = proto.makeAuthUserAddRequest({ name, hashedPassword: "aGFzaA==" });
  await cluster.propose("authUserAdd", proto.encodeAuthUserAddRequest(user));
  const grant = proto.encodeAuthUserGrantRoleRequest({ user: name, role });
  await cluster.propose("authUserGrantRole", grant);
  await cluster.propose("authEnable", new Uint8Array(0));
  await cluster.run(500);
  away.kill({ power: false });
  const logIn = async (simpleToken: string): Promise<string> => {
    const request = proto.makeInternalAuthenticateRequest({ name, simpleToken });
    const token = `${simpleToken}.${cluster.leader.server!.loop.appliedIndex}`;
    await cluster.propose("authenticate", proto.encodeInternalAuthenticateRequest(request));
    return token;
  };
  const old = await logIn("old");
  for (let count = 0; count < 50; count++) await logIn("between");
  const recent = await logIn("recent");
  assert.equal(await cluster.bringBack(away), "log");
  const known = ({ server }: SimMember): boolean[] =>
    [old, recent].map((token) => server!.auth.tokens.infoOf(token, 1) !== undefined);
  assert.deepEqual(known(cluster.leader), [true, true]);
  assert.deepEqual(known(away), [false, true]);
});

const bytesInMemory = ({ booted }: SimMember): number => {
  const { storage } = booted!;
  const entries = storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Infinity)!;
  return entries.reduce((sum, { data }) => sum + data.length, 0);
};

test("large entries leave the memory early, and a slow member gets them whatever they cost", async () => {
  const sizes = { memoryBytesMax: 8000, snapshotWeight: 0 };
  const cluster = new AwayCluster({ catchUpEntries: 5000, sizes });
  const slow = await cluster.begin();
  let isSlow = true;
  intercept(
    cluster.leader,
    ({ to, type }) => !isSlow || to !== slow.id || type !== MessageType.MsgApp,
  );
  await cluster.write("large", 100, 1000);
  await cluster.run(purgeMs);
  for (const member of cluster.members) assert.ok(bytesInMemory(member) < 10_000);
  isSlow = false;
  assert.equal(await cluster.bringBack(slow), "log");
});

test("entries that a member needs stay in memory if the disk has no room for their files", async () => {
  const sizes = { memoryBytesMax: 8000, spareBytes: Number.MAX_SAFE_INTEGER };
  const { cluster, away } = await afterAbsence({ catchUpEntries: 5000, sizes }, (running) =>
    running.write("large", 50, 1000),
  );
  assert.equal(segmentsOf(cluster.leader).length, 5);
  assert.equal(await cluster.bringBack(away), "log");
  await cluster.write("more", 20, 1000);
  assert.ok(bytesInMemory(cluster.leader) < 10_000);
});

test("during a snapshot the memory stays small, and the receiver needs no second one", async () => {
  const sizes = { memoryBytesMax: 8000, snapshotWeight: 0 };
  const { cluster, away } = await afterAbsence({ sizes });
  const { transport } = cluster.leader.server!.peers!;
  const sendSnapshot = transport.sendSnapshot.bind(transport);
  const held: Parameters<typeof sendSnapshot>[0][] = [];
  transport.sendSnapshot = (snapshot) => void held.push(snapshot);
  away.start();
  assert.ok(await cluster.run(5000, () => held.length > 0));
  await cluster.write("large", 100, 1000);
  await cluster.run(purgeMs);
  assert.ok(bytesInMemory(cluster.leader) < 10_000);
  assert.equal(cluster.leader.server!.catchUp.status()[0]?.way, "snapshot");
  sendSnapshot(held[0]!);
  await cluster.settle();
  assert.deepEqual([held.length, away.installs], [1, 1]);
});

test("no files are kept for a member whose snapshots fail, or that has died during one", async () => {
  for (const dies of [false, true]) {
    const { cluster, away } = await afterAbsence({ sizes: { snapshotWeight: 0.01 } });
    const { peers } = cluster.leader.server!;
    peers!.transport.sendSnapshot = ({ source }) => {
      if (dies) away.kill({ power: false });
      source.close(dies ? undefined : new Error("no space left on device"));
      peers!.reportSnapshot(away.id, dies ? "finished" : "failed");
    };
    away.start();
    await cluster.run(2000);
    await cluster.write("more", 200);
    await cluster.run(purgeMs);
    assert.equal(segmentsOf(cluster.leader).length, 5);
  }
});
