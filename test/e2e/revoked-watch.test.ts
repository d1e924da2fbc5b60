// A revoked permission ends an open watch, and the client's other watches continue. Go's etcd does not do
// this, but its clients must cope, because they see the same as after a compaction.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test, type TestContext } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import { connect, type Etcd, isCompacted, isPermissionDenied } from "../../src/client/index.ts";
import { Wire } from "../../src/client/wire/index.ts";
import { Source } from "../../src/backup/record/source.ts";
import { encodeUtf8 } from "../../src/base/index.ts";
import { errors, watchCancelReasons } from "../../src/core/errors/index.ts";
import { take } from "../client/servers.ts";
import { BareClient, type BareWatch, under } from "../proxy/bare-client.ts";
import { follow, startProxy, watchersOn } from "../proxy/proxy-process.ts";
import { untilTrue } from "../support/until.ts";
import { waitMsMax as timeoutMs } from "../support/wait-limit.ts";
import { bothKinds, ServerProcess } from "./server-process.ts";

const password = "secret";
const secrets = { prefix: "secret/" };
const { invalidAuthToken, permissionDenied, userEmpty } = watchCancelReasons;
/** What Go's client makes of a revocation. */
const compacted = errors.compacted().message;

/** Waits until the watcher is cancelled, and returns the reason and the revision to resume at. */
async function revocationOf(watch: BareWatch, id = 0): Promise<[string, number]> {
  const find = () => watch.responses.find(({ watchId, canceled }) => canceled && watchId === id);
  await watch.until("the watcher is cancelled", () => find() !== undefined);
  return [find()!.cancelReason, find()!.compactRevision];
}

interface Site {
  readonly endpoint: string;
  readonly root: Etcd;
  readonly revoke: () => Promise<unknown>;
  readonly watchers: (count: number) => Promise<void>;
}

function clientOf(t: TestContext, endpoints: string, username: string): Etcd {
  const client = connect({ endpoints, timeoutMs, username, password });
  t.after(() => client.close());
  return client;
}

/** Ann may use `open/` and `secret/`. Auth is still off. */
async function startOpen(t: TestContext, ...flags: string[]): Promise<Site> {
  const server = await ServerProcess.start({
    kind: "quorate",
    flags: ["--bcrypt-cost=4", ...flags],
  });
  t.after(() => server.dispose());
  const { endpoint } = server;
  const root = clientOf(t, endpoint, "root");
  for (const name of ["root", "ann"]) await root.auth.addUser(name, password);
  await root.auth.grantRole("root", "root");
  for (const role of ["open", "secret"]) {
    await root.auth.addRole(role);
    await root.auth.allow(role, "readwrite", { prefix: `${role}/` });
    await root.auth.grantRole("ann", role);
  }
  return {
    endpoint,
    root,
    revoke: () => root.auth.revokeRole("ann", "secret"),
    watchers: (count) =>
      untilTrue(`${count} watchers exist`, async () => (await watchersOn(endpoint)) === count),
  };
}

async function start(t: TestContext, ...flags: string[]): Promise<Site> {
  const site = await startOpen(t, ...flags);
  await site.root.auth.enable();
  return site;
}

/** Go's client, with the watches of these prefixes on one stream. */
function goWatch(t: TestContext, endpoint: string, user: string, ...prefixes: string[]) {
  const running = follow(t, endpoint, [`--user=${user}:${password}`, "watch", "-i"]);
  running.child.stderr.on("data", (text) => (running.printed += String(text)));
  for (const prefix of prefixes) running.child.stdin.write(`watch ${prefix} --prefix\n`);
  const prints = (text: string): Promise<void> =>
    untilTrue(`etcdctl prints "${text}"`, () => running.printed.includes(text));
  return Object.assign(running, { prints });
}

test("Go's client is told of the forbidden watch, and its other watch misses nothing", async (t) => {
  const { endpoint, root, revoke, watchers } = await start(t);
  const ann = goWatch(t, endpoint, "ann", "open/", "secret/");
  await watchers(2);
  await root.put("secret/db", "old");
  await ann.prints("old");
  await revoke();
  await root.put("secret/db", "rotated");
  await root.put("open/a", "later");
  await ann.prints("later");
  await ann.prints(compacted);
  assert.doesNotMatch(ann.printed, /rotated/);
});

test("npm's etcd3 is told of the forbidden watch, and its other watch misses nothing", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  const ann = new Etcd3({ hosts: endpoint, auth: { username: "ann", password } });
  t.after(() => ann.close());
  const values: string[] = [];
  const secret = await ann.watch().prefix("secret/").create();
  const open = await ann.watch().prefix("open/").create();
  for (const watcher of [secret, open])
    watcher.on("put", ({ value }) => values.push(String(value)));
  const failed = once(secret, "error");
  await revoke();
  await root.put("secret/db", "rotated");
  await root.put("open/a", "later");
  assert.match(String((await failed)[0]), /permission denied/);
  await untilTrue("the other watch continues", () => values.length > 0);
  assert.deepEqual(values, ["later"]);
  // A closed client would keep trying to resume it.
  await open.cancel();
});

test("our client reports the forbidden watch, and resumes it once it is permitted again", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  const ann = clientOf(t, endpoint, "ann");
  await using secret = ann.watch(secrets);
  await using open = ann.watch({ prefix: "open/" });
  await Promise.all([secret.ready, open.ready]);
  await revoke();
  await root.put("secret/db", "rotated");
  await root.put("open/a", "later");
  assert.equal((await take(open, 1))[0]!.key, "open/a");
  await untilTrue("the watch is refused", () => isPermissionDenied(secret.error));
  await root.auth.grantRole("ann", "secret");
  assert.equal((await take(secret, 1))[0]!.key, "secret/db");
});

test("every way to lose a permission cancels the watcher before its next event", async (t) => {
  const { endpoint, root } = await start(t);
  const { auth } = root;
  const losses: Record<string, (name: string) => Promise<unknown>> = {
    user: (name) => auth.deleteUser(name),
    role: (name) => auth.deleteRole(name),
    grant: (name) => auth.revokeRole(name, name),
    writeOnly: (name) => auth.allow(name, "write", secrets),
  };
  for (const [name, lose] of Object.entries(losses)) {
    await auth.addUser(name, password);
    await auth.addRole(name);
    await auth.allow(name, "read", secrets);
    await auth.grantRole(name, name);
    const client = await new BareClient(t, endpoint).login(name);
    const [byPrefix, byKey] = [client.watch(), client.watch()];
    await byPrefix.create(under("secret/"));
    await byKey.create({ key: encodeUtf8("secret/db") });
    await lose(name);
    const { revision } = await root.put("secret/db", "rotated");
    for (const watch of [byPrefix, byKey]) {
      assert.deepEqual(await revocationOf(watch), [permissionDenied, revision], name);
      assert.deepEqual(watch.revisions(), []);
    }
  }
});

test("a deleted user's watches end at once, so the name can be given out again", async (t) => {
  const { endpoint, root, watchers } = await start(t);
  const proxy = await startProxy(t, "quorate", endpoint);
  const watchAsAnn = async (address: string): Promise<BareWatch> => {
    const watch = (await new BareClient(t, address).login("ann")).watch();
    await watch.create(under("secret/"));
    return watch;
  };
  const old = await Promise.all([endpoint, proxy.address, proxy.address].map(watchAsAnn));
  await watchers(2);
  const { revision } = await root.put("open/a", "1");
  await root.auth.deleteUser("ann");
  for (const watch of old)
    assert.deepEqual(await revocationOf(watch), [permissionDenied, revision + 1]);
  await root.auth.addUser("ann", password);
  await root.auth.grantRole("ann", "secret");
  const fresh = await watchAsAnn(proxy.address);
  await fresh.reach((await root.put("secret/db", "rotated")).revision);
  for (const watch of old) {
    assert.equal((await watch.create(under("secret/"))).cancelReason, invalidAuthToken);
    assert.deepEqual(watch.revisions(), []);
  }
});

test("a user who is replaced while auth is off gets nothing once it is on again", async (t) => {
  const { endpoint, root } = await start(t);
  const watch = (await new BareClient(t, endpoint).login("ann")).watch();
  await watch.create(under("secret/"));
  await root.auth.disable();
  await root.auth.deleteUser("ann");
  await watch.reach((await root.put("secret/db", "public")).revision);
  await root.auth.addUser("ann", password);
  await root.auth.grantRole("ann", "secret");
  await root.auth.enable();
  const { revision } = await root.put("secret/db", "rotated");
  assert.deepEqual(await revocationOf(watch), [invalidAuthToken, revision]);
});

test("behind Go's proxy, another user's watches get an error, and a new one works at once", async (t) => {
  const { endpoint, root, watchers } = await start(t);
  const { address } = await startProxy(t, "etcd", endpoint);
  const before = await watchersOn(endpoint);
  await (await new BareClient(t, address).login("ann")).watch().create(under("secret/"));
  const other = await new BareClient(t, address).login("root");
  const watch = other.watch();
  for (const prefix of ["secret/", "open/"]) await watch.create(under(prefix));
  await using ours = clientOf(t, address, "root").watch({ prefix: "open/ours/" });
  await ours.ready;
  await watchers(before + 3);
  await root.auth.deleteUser("ann");
  for (const id of [0, 1]) await revocationOf(watch, id);
  const again = other.watch();
  await again.create(under("new/"));
  await again.reach((await root.put("new/a", "1")).revision);
  // The client cannot tell whether the proxy still has that user's token, so it does not resume.
  await assert.rejects(take(ours, 1), /a user who has lost access/);
  const { revision } = await root.put("open/ours/a", "1");
  const anew = clientOf(t, address, "root").watch({ prefix: "open/ours/" }, { revision });
  assert.equal((await take(anew, 1))[0]!.key, "open/ours/a");
});

for (const route of ["a member", "our proxy"]) {
  test(`behind Go's proxy and ${route}, a replica that watches again before another has left gets events`, async (t) => {
    const { endpoint, root, watchers } = await start(t);
    const next =
      route === "a member" ? endpoint : (await startProxy(t, "quorate", endpoint)).address;
    const { address } = await startProxy(t, "etcd", next);
    const before = await watchersOn(endpoint);
    await (await new BareClient(t, address).login("ann")).watch().create(under("open/"));
    const watchAfter = async (revision: number): Promise<BareWatch> => {
      const watch = (await new BareClient(t, address).login("root")).watch();
      await watch.create({ ...under("secret/"), startRevision: revision + 1 });
      return watch;
    };
    // This replica never reacts to the error, so the proxy keeps its cancelled group.
    const slow = await watchAfter((await root.put("open/a", "1")).revision);
    await watchers(before + 2);
    await root.auth.deleteUser("ann");
    await revocationOf(slow);
    await watchers(before);
    const again = await watchAfter((await root.put("secret/db", "read")).revision);
    await again.reach((await root.put("secret/db", "rotated")).revision);
  });
}

for (const route of ["a member", "our proxy"]) {
  test(`at ${route}, a revocation has a header revision only with the options of Go's proxy`, async (t) => {
    const { endpoint, root, revoke } = await start(t);
    const address =
      route === "a member" ? endpoint : (await startProxy(t, "quorate", endpoint)).address;
    const watch = (await new BareClient(t, address).login("ann")).watch();
    const variants = [
      {},
      { prevKv: true },
      { progressNotify: true },
      { prevKv: true, progressNotify: true },
    ];
    for (const options of variants) await watch.create({ ...under("secret/"), ...options });
    await revoke();
    await root.put("secret/db", "rotated");
    for (const id of variants.keys()) await revocationOf(watch, id);
    const cancellations = watch.responses.filter(({ canceled }) => canceled);
    assert.deepEqual(
      cancellations.toSorted((a, b) => a.watchId - b.watchId).map(({ header }) => header?.revision),
      [0, 0, 0, 2 ** 52],
    );
    // However a new watcher is refused, it gets nothing from the history or later.
    for (const options of variants)
      await watch.create({ ...under("secret/"), ...options, startRevision: 1 });
    await root.put("secret/db", "again");
    const { watchId } = await watch.create(under("open/"));
    await watch.reach((await root.put("open/a", "1")).revision, watchId);
    assert.equal(watch.responses.flatMap(({ events }) => events).length, 1);
  });
}

test("while Go's proxy keeps a revoked user's stream, a new watch gets an error instead of silence", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  const { address } = await startProxy(t, "etcd", endpoint);
  const watchAs = async (user: string, prefix: string, startRevision = 0): Promise<BareWatch> => {
    const watch = (await new BareClient(t, address).login(user)).watch();
    await watch.create({ ...under(prefix), startRevision });
    return watch;
  };
  const open = await watchAs("ann", "open/");
  const first = await watchAs("root", "secret/");
  await revoke();
  const { revision } = await root.put("secret/db", "rotated");
  await revocationOf(first);
  const again = await watchAs("root", "secret/", revision);
  assert.equal((await revocationOf(again))[1], revision);
  assert.deepEqual(again.revisions(), []);
  await open.reach((await root.put("open/a", "1")).revision);
});

test("after a revocation, a stream whose login has ended is still told to log in", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  const watch = (await new BareClient(t, endpoint).login("ann")).watch();
  const options = { prevKv: true, progressNotify: true };
  await watch.create({ ...under("secret/"), ...options });
  await revoke();
  await root.put("secret/db", "rotated");
  await revocationOf(watch);
  await root.auth.changePassword("ann", "another");
  const { cancelReason } = await watch.create({ ...under("open/"), ...options });
  assert.equal(cancelReason, invalidAuthToken);
});

test("an expired token, a new password and a grant that is given again end nothing", async (t) => {
  const { endpoint, root, revoke } = await start(t, "--auth-token-ttl=1");
  await root.auth.addRole("rest");
  await root.auth.allow("rest", "read", { from: "z" });
  await root.auth.grantRole("ann", "rest");
  const watch = (await new BareClient(t, endpoint).login("ann")).watch();
  await watch.create(under("secret/"));
  await watch.create(under("open/"));
  await watch.create({ key: encodeUtf8("z"), rangeEnd: Uint8Array.of(0) });
  const arrives = async (key: string, watchId: number): Promise<void> =>
    watch.reach((await root.put(key, "1")).revision, watchId);
  await pause(2500);
  await revoke();
  await arrives("open/a", 1);
  await root.auth.grantRole("ann", "secret");
  await arrives("secret/db", 0);
  await root.auth.changePassword("ann", "another");
  await arrives("secret/db", 0);
  await arrives("zz", 2);
  await revoke();
  await root.auth.disable();
  await arrives("secret/db", 0);
});

test("a watch from before auth was on ends, and our client resumes it with its credentials", async (t) => {
  const { endpoint, root, watchers } = await startOpen(t);
  const anonymous = new BareClient(t, endpoint).watch();
  await anonymous.create(under("secret/"));
  const go = goWatch(t, endpoint, "ann", "secret/");
  await using ours = clientOf(t, endpoint, "ann").watch(secrets);
  const proxy = await startProxy(t, "quorate", endpoint);
  const proxied = goWatch(t, proxy.address, "ann", "secret/");
  await watchers(4);
  await root.auth.enable();
  const { revision } = await root.put("secret/db", "first");
  await go.prints(compacted);
  await proxied.prints(compacted);
  assert.equal((await take(ours, 1))[0]!.key, "secret/db");
  assert.deepEqual(await revocationOf(anonymous), [userEmpty, revision]);
  assert.deepEqual(anonymous.revisions(), []);
});

for (const kind of bothKinds) {
  test(`a revoked user gets no event through ${kind}'s proxy, and other watches continue`, async (t) => {
    const { endpoint, root, revoke, watchers } = await start(t);
    const proxy = await startProxy(t, kind, endpoint);
    const before = await watchersOn(endpoint);
    const ann = goWatch(t, proxy.address, "ann", "open/", "secret/");
    await watchers(before + 2);
    await revoke();
    await root.put("secret/db", "rotated");
    await root.put("open/a", "later");
    await ann.prints("later");
    await ann.prints(compacted);
    assert.doesNotMatch(ann.printed, /rotated/);
  });
}

test("behind Go's proxy, our client tells a revocation from a compaction", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  const { address } = await startProxy(t, "etcd", endpoint);
  const ann = clientOf(t, address, "ann");
  await using secret = ann.watch(secrets, { throwOnRefusal: true });
  await secret.ready;
  await revoke();
  await root.put("secret/db", "rotated");
  await assert.rejects(take(secret, 1), isPermissionDenied);
  await root.compact((await root.put("open/a", "1")).revision);
  await assert.rejects(take(ann.watch({ prefix: "open/" }, { revision: 1 }), 1), isCompacted);
});

test("behind Go's proxy, another user's revocation fails our clients' watches", async (t) => {
  const { endpoint, root, revoke } = await start(t);
  await root.auth.addUser("bob", password);
  await root.auth.grantRole("bob", "secret");
  const { address } = await startProxy(t, "etcd", endpoint);
  await using first = clientOf(t, address, "ann").watch({ prefix: "open/" });
  await first.ready;
  const watches = [1, 2].map(() => clientOf(t, address, "bob").watch(secrets));
  for (const watch of watches) await watch.ready;
  await revoke();
  await root.put("secret/db", "rotated");
  for (const watch of watches) await assert.rejects(take(watch, 1), /a user who has lost access/);
});

for (const kind of [undefined, ...bothKinds]) {
  const route = kind === undefined ? "a member" : `${kind}'s proxy`;
  test(`the backup does not take a revocation at ${route} for a compaction`, async (t) => {
    const { endpoint, root } = await start(t);
    await root.auth.grantRole("ann", "root");
    const address = kind === undefined ? endpoint : (await startProxy(t, kind, endpoint)).address;
    await using wire = new Wire({ endpoints: [address], username: "ann", password });
    const source = await Source.open(wire, timeoutMs);
    const changes = source.changes((await root.put("open/a", "1")).revision);
    await changes.next();
    await root.auth.revokeRole("ann", "root");
    await root.put("open/a", "2");
    await assert.rejects(changes.next(), /permission denied/);
  });
}

test("our proxy does not give a revoked user what another user may read", async (t) => {
  const { endpoint, root, revoke, watchers } = await start(t);
  const proxy = await startProxy(t, "quorate", endpoint);
  const watches = [];
  for (const user of ["root", "root", "ann", "ann"]) {
    const watch = (await new BareClient(t, proxy.address).login(user)).watch();
    await watch.create(under("secret/"));
    watches.push(watch);
  }
  await watchers(2);
  await revoke();
  const { revision } = await root.put("secret/db", "rotated");
  for (const watch of watches.slice(0, 2)) await watch.reach(revision);
  for (const watch of watches.slice(2)) {
    assert.deepEqual(await revocationOf(watch), [permissionDenied, revision]);
    assert.deepEqual(watch.revisions(), []);
  }
});

test("a watch and an election's observer end on the JSON gateway", async (t) => {
  const { endpoint, root, revoke, watchers } = await start(t);
  const { token } = (await new BareClient(t, endpoint).login("ann")).metadata;
  const post = (path: string, body: object): Promise<Response> =>
    fetch(`http://${endpoint}/v3/${path}`, {
      method: "POST",
      headers: { authorization: token! },
      body: JSON.stringify(body),
    });
  const key = "secret/vote/1";
  const observe = (): Promise<Response> => post("election/observe", { name: btoa("secret/vote") });
  await root.put(key, "old");
  const streams = [await post("watch", { create_request: { key: btoa(key) } }), await observe()];
  await watchers(2);
  await revoke();
  await root.put(key, "rotated");
  for (const stream of streams) {
    let text = "";
    for await (const part of stream.body!.pipeThrough(new TextDecoderStream())) {
      text += part;
      if (text.includes("permission denied")) break;
    }
    assert.match(text, /permission denied/);
    assert.ok(!text.includes(btoa("rotated")), text);
  }
  assert.match(await (await observe()).text(), /permission denied/);
});
