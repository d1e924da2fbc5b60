import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { connect } from "../client/index.ts";
import { methods, Wire } from "../client/wire/index.ts";
import { decodeKeyValue } from "../core/proto/index.ts";
import { startTestCluster, startTestEtcd } from "./index.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const all = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

/** What one key holds; undefined when it is not there. */
async function get(wire: Wire, key: string): Promise<string | undefined> {
  const { kvs } = await wire.call(methods.range, { key: bytes(key) });
  return kvs[0] && new TextDecoder().decode(decodeKeyValue(kvs[0]).value);
}

const put = (wire: Wire, key: string, value = ""): Promise<unknown> =>
  wire.call(methods.put, { key: bytes(key), value: bytes(value) });

test("a lease expires when the test advances past its TTL, and not before", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  const { ID } = await wire.call(methods.leaseGrant, { TTL: 600 });
  await wire.call(methods.put, { key: bytes("a"), value: bytes("1"), lease: ID });
  await assert.rejects(etcd.advance(1000 as never), /a duration must be an object/);
  await etcd.advance({ minutes: 9 });
  assert.equal(await get(wire, "a"), "1");
  await etcd.advance({ minutes: 1, seconds: 2 });
  assert.equal(await get(wire, "a"), undefined);
});

test("the next call fails as it was told to, with etcd's own status", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  etcd.fail({ nextPut: "leader changed", nextTxn: "the network is on fire" });
  await assert.rejects(put(wire, "a"), { message: "etcdserver: leader changed", code: 14 });
  await put(wire, "a");
  await assert.rejects(wire.call(methods.txn, {}), { message: "the network is on fire" });
  etcd.fail({ nextGet: "permission denied" });
  await assert.rejects(get(wire, "a"), /permission denied/);
  assert.throws(() => etcd.fail({ nextPutt: "no leader" }), /no method Putt/);
});

test("a full disk refuses writes until it is freed", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  await put(wire, "a", "1");
  etcd.fill();
  await assert.rejects(put(wire, "a", "2"), /database space exceeded/);
  assert.equal(await get(wire, "a"), "1");
  await etcd.makeRoom();
  await put(wire, "a", "3");
  assert.equal(await get(wire, "a"), "3");
});

test("a restart keeps the data and the address, and a compaction discards the history", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  await put(wire, "a", "1");
  await put(wire, "a", "2");
  await etcd.restart();
  assert.equal(await get(wire, "a"), "2");
  await etcd.compact();
  const past = wire.call(methods.range, { key: bytes("a"), revision: 2 });
  await assert.rejects(past, /required revision has been compacted/);
});

test("a reset leaves nothing of the test before", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  const { ID } = await wire.call(methods.leaseGrant, { TTL: 60 });
  await wire.call(methods.put, { key: bytes("a"), value: bytes("1"), lease: ID });
  await put(wire, "b");
  await wire.call(methods.userAdd, { name: "root", options: { noPassword: true } });
  await wire.call(methods.roleAdd, { name: "root" });
  await wire.call(methods.userGrantRole, { user: "root", role: "root" });
  await wire.call(methods.authEnable, {});
  etcd.fail({ nextRange: "no leader" });
  etcd.fill();
  await etcd.reset();
  assert.equal((await wire.call(methods.range, all)).count, 0);
  assert.deepEqual((await wire.call(methods.leaseLeases, {})).leases, []);
  assert.deepEqual((await wire.call(methods.userList, {})).users, []);
  await put(wire, "a");
});

test("a leader that is cut off is replaced, and comes back as a follower", async () => {
  await using cluster = await startTestCluster(3);
  const old = await cluster.newLeader();
  const others = [0, 1, 2].filter((member) => member !== old);
  cluster.partition([old], others);
  const next = await cluster.newLeader(old);
  await using wire = new Wire({ endpoints: [cluster.endpoints[next]!] });
  await put(wire, "a", "1");
  cluster.heal();
  await using late = new Wire({ endpoints: [cluster.endpoints[old]!] });
  assert.equal(await get(late, "a"), "1");
});

test("the cluster accepts writes while a member is stopped, and that member catches up", async () => {
  await using cluster = await startTestCluster(3);
  await using wire = new Wire({ endpoints: cluster.endpoints });
  await put(wire, "a", "1");
  await cluster.stop(0);
  await put(wire, "a", "2");
  await cluster.start(0);
  await using back = new Wire({ endpoints: [cluster.endpoints[0]!] });
  assert.equal(await get(back, "a"), "2");
});

test("each member can be killed in turn, and comes back with every write", async () => {
  await using cluster = await startTestCluster(3);
  const first = await cluster.newLeader();
  for (const member of [first, (first + 1) % 3, (first + 2) % 3]) {
    await using own = new Wire({ endpoints: [cluster.endpoints[member]!] });
    await put(own, `before/${member}`, "1");
    cluster.kill(member);
    await assert.rejects(fetch(`${cluster.endpoints[member]}/version`));
    await using other = new Wire({ endpoints: [cluster.endpoints[await cluster.newLeader()]!] });
    await put(other, `after/${member}`, "2");
    await cluster.start(member);
    assert.equal(await get(own, `before/${member}`), "1");
    assert.equal(await get(own, `after/${member}`), "2");
  }
  assert.throws(() => cluster.kill(3), RangeError);
});

test("a cluster whose members are all killed at once recovers from their logs", async () => {
  await using cluster = await startTestCluster(3);
  await using wire = new Wire({ endpoints: cluster.endpoints });
  await put(wire, "a", "1");
  for (const member of [0, 1, 2]) cluster.kill(member);
  assert.equal(cluster.leader, undefined);
  await Promise.all([0, 1, 2].map((member) => cluster.start(member)));
  assert.equal(await get(wire, "a"), "1");
});

test("a server at a unix socket has no port, and a reset starts it again", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await using etcd = await startTestEtcd({ socket: join(folder, "etcd.sock") });
  await etcd.stop();
  await etcd.reset();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  const { members } = await wire.call(methods.memberList, {});
  assert.match(String(members[0]?.peerURLs), /^unix:/);
});

test("a reset frees a disk that has refused a write", async () => {
  await using etcd = await startTestEtcd();
  await using wire = new Wire({ endpoints: etcd.endpoints });
  etcd.fill();
  await assert.rejects(put(wire, "a"), /database space exceeded/);
  await etcd.reset();
  await put(wire, "a");
});

test("a long advance expires exactly the leases that are due, however many there are", async () => {
  for (const start of [() => startTestEtcd(), () => startTestCluster(3)]) {
    await using server = await start();
    await using etcd = connect(server.endpoints);
    const grant = (ttlSeconds: number) => etcd.lease({ ttlSeconds, keepAlive: false });
    await Promise.all(Array.from({ length: 1200 }, () => grant(3600)));
    const longer = await grant(86_400 + 3600);
    await server.advance({ minutes: 58 });
    assert.equal((await etcd.leases.ids()).length, 1201);
    await server.advance({ minutes: 2, seconds: 1 });
    await assert.rejects(server.advance({ weeks: 1, seconds: 1 } as never), TypeError);
    assert.deepEqual(await etcd.leases.ids(), [longer.id]);
    await server.advance({ days: 1, seconds: 1 });
    assert.equal(await etcd.leases.get(longer.id), undefined);
  }
});

test("a long advance expires a token", async () => {
  await using server = await startTestEtcd({ flags: { "bcrypt-cost": 4 } });
  await using open = connect(server.endpoint);
  await open.auth.addUser("root", "secret");
  await open.auth.grantRole("root", "root");
  await open.auth.enable();
  const token = await open.auth.authenticate("root", "secret");
  await using etcd = connect({ endpoints: server.endpoint, token });
  await server.advance({ minutes: 4 });
  await etcd.get("a");
  await server.advance({ hours: 3 });
  await assert.rejects(etcd.get("a"), /invalid auth token/);
});

test("the waiter gets the lock when an advance has expired the dead holder's lease", async () => {
  await using server = await startTestEtcd();
  await using etcd = connect(server.endpoint);
  await using dead = connect(server.endpoint);
  await dead.lock("job");
  dead.close();
  await server.advance({ seconds: 0.6 });
  const waiting = etcd.lock("job");
  while ((await etcd.count({ prefix: "job/" })) < 2);
  await server.advance({ seconds: 31 });
  await using lock = await waiting;
  assert.ok((await etcd.txn().if(lock.held).commit()).succeeded);
});

test("a planned failure of Put or Delete hits a guarded one, and no other transaction", async () => {
  await using server = await startTestEtcd();
  await using etcd = connect(server.endpoint);
  server.fail({ nextPut: "leader changed", nextDelete: "permission denied" });
  await etcd.txn().commit();
  await assert.rejects(etcd.put("a", "1", { ifAbsent: true }), /leader changed/);
  await assert.rejects(etcd.delete("a", { ifUnchanged: 1 }), /permission denied/);
  await etcd.put("a", "1");
});
