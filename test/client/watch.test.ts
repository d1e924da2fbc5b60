// A watch must deliver every event exactly once, whatever happens to its connection.
import assert from "node:assert/strict";
import { isCompacted } from "../../src/client/index.ts";
import { FaultyProxy, testsOnEachServer, take, warningsOf } from "./servers.ts";

const count = 60;

const onEach = testsOnEachServer();

onEach("events come in order, with what was there before", async (fixture) => {
  const etcd = fixture.connect().namespace("order/");
  await using watch = etcd.watch({ prefix: "" }, { previous: true });
  const revision = await watch.ready;
  await etcd.put("a", "1");
  await etcd.put("a", "2");
  await etcd.delete("a");
  const events = await take(watch, 3);
  assert.deepEqual(
    events.map((one) => [one.type, one.key, one.previous?.text, one.modRevision - revision]),
    [
      ["put", "a", undefined, 1],
      ["put", "a", "1", 2],
      ["delete", "a", "2", 3],
    ],
  );
  const [first, second] = events;
  assert.ok(first?.type === "put" && first.isNew && first.text === "1");
  assert.ok(second?.type === "put" && !second.isNew);
});

onEach("a watch can begin in the past, and groups events by revision", async (fixture) => {
  const etcd = fixture.connect().namespace("history/");
  const { revision } = await etcd.put("a", "1");
  await etcd.delete({ prefix: "" });
  await etcd.put("b", "2");
  const batches = await take(etcd.watch({ prefix: "" }, { revision }).batches(), 3);
  assert.deepEqual(
    batches.map((batch) => [batch.revision - revision, batch.events.map(({ type }) => type)]),
    [
      [0, ["put"]],
      [1, ["delete"]],
      [2, ["put"]],
    ],
  );
  const only = await take(etcd.watch({ prefix: "" }, { revision, only: "delete" }), 1);
  assert.equal(only[0]?.type, "delete");
});

onEach(
  "a watch goes on where it was when its connection is cut, again and again",
  async (fixture) => {
    const etcd = fixture.connect().namespace("cut/");
    await using proxy = await FaultyProxy.to(fixture.server.endpoint);
    const far = fixture.connect({ endpoints: proxy.endpoint }).namespace("cut/");
    await using watch = far.watch({ prefix: "" });
    await watch.ready;
    const heard = take(watch, count);
    for (let at = 0; at < count; at++) {
      await etcd.put("key", String(at));
      if (at % 10 === 5) proxy.cut();
    }
    const texts = (await heard).map((event) => event.type === "put" && event.text);
    assert.deepEqual(
      texts,
      Array.from({ length: count }, (_, at) => String(at)),
    );
  },
);

onEach("a slow reader loses nothing, and buffers little", async (fixture) => {
  const etcd = fixture.connect().namespace("slow/");
  await using watch = etcd.watch({ prefix: "" });
  await watch.ready;
  const value = "x".repeat(500_000);
  // More events than a watch buffers for a slow reader.
  for (let at = 0; at < 20; at++) await etcd.put(String(at), value);
  const keys = (await take(watch, 20)).map(({ key }) => key);
  assert.deepEqual(
    keys,
    Array.from({ length: 20 }, (_, at) => String(at)),
  );
});

onEach("a reader that a compaction overtakes gets what was buffered, then why", async (fixture) => {
  const client = fixture.connect();
  const etcd = client.namespace("overtaken/");
  await using slow = etcd.watch({ prefix: "" });
  await using quick = etcd.watch({ prefix: "" });
  await Promise.all([slow.ready, quick.ready]);
  const events = quick[Symbol.asyncIterator]();
  let revision = 0;
  for (let at = 0; at < 14; at++) {
    ({ revision } = await etcd.put(String(at), "x".repeat(500_000)));
    await events.next();
  }
  await client.compact(revision);
  const keys: number[] = [];
  await assert.rejects(async () => {
    for await (const { key } of slow) if (keys.push(Number(key)) === 14) break;
  }, isCompacted);
  assert.ok(keys.length > 0);
  assert.deepEqual(keys, [...keys.keys()]);
});

onEach("many watches share a stream, and each hears its own", async (fixture) => {
  const etcd = fixture.connect().namespace("many/");
  const watches = Array.from({ length: 50 }, (_, at) => etcd.watch(String(at)));
  await Promise.all(watches.map((watch) => watch.ready));
  const heard = Promise.all(watches.map((watch) => take(watch, 1)));
  for (let at = 0; at < watches.length; at++) await etcd.put(String(at), "x");
  assert.deepEqual(
    (await heard).map(([event]) => event?.key),
    watches.map((_, at) => String(at)),
  );
});

onEach("a compacted watch throws, with the oldest revision left", async (fixture) => {
  const etcd = fixture.connect();
  const { revision } = await etcd.put("compacted", "1");
  const last = (await etcd.put("compacted", "2")).revision;
  await etcd.compact(last);
  const error: unknown = await take(etcd.watch("compacted", { revision }), 1).catch(
    (why: unknown) => why,
  );
  assert.ok(isCompacted(error));
  assert.equal(error.compactRevision, last);
  assert.equal(await etcd.maintenance.oldestRevision(), last);
});

onEach("an abort ends the loop without an error, before and after it began", async (fixture) => {
  const etcd = fixture.connect();
  const abort = new AbortController();
  setTimeout(() => abort.abort(), 30);
  for await (const _ of etcd.watch("silent", { signal: abort.signal })) assert.fail();
  for await (const _ of etcd.watch("silent", { signal: abort.signal })) assert.fail();
});

onEach(
  "a view follows the cluster, also behind a compaction that it slept through",
  async (fixture) => {
    const etcd = fixture.connect().namespace("view/");
    await etcd.put("a", "1");
    await etcd.put("b", "1");
    await using proxy = await FaultyProxy.to(fixture.server.endpoint);
    const far = fixture.connect({ endpoints: proxy.endpoint, dialTimeoutMs: 200 });
    await using view = await far.namespace("view/").view("");
    assert.deepEqual([...view.keys()], ["a", "b"]);
    const changes = take(view.changes(), 3);
    await etcd.put("a", "2");
    await view.until((now) => now.get("a")?.text === "2");
    proxy.silence();
    proxy.cut();
    await etcd.delete("b");
    const { revision } = await etcd.put("c", "1");
    await fixture.connect().compact(revision);
    proxy.speak();
    await view.until((now) => now.has("c"));
    assert.deepEqual([...view.keys()].sort(), ["a", "c"]);
    const reported = (await changes).map(({ key, pair }) => [key, pair?.text]);
    assert.deepEqual(reported, [
      ["a", "2"],
      ["b", undefined],
      ["c", "1"],
    ]);
  },
);

onEach(
  "closing the client ends its loops without an error, and views are no longer read",
  async (fixture) => {
    const etcd = fixture.connect();
    const view = await etcd.view("view/");
    const watch = etcd.watch("silent");
    await watch.ready;
    const heard = take(watch, 1);
    setTimeout(() => etcd.close(), 20);
    assert.deepEqual(await heard, []);
    await assert.rejects(
      view.until(() => false),
      /closing/,
    );
    assert.throws(() => view.size, /closing/);
    await assert.rejects(etcd.get("a"), /closing/);
  },
);

onEach("a view's waits take a time limit, and its changes end with the client", async (fixture) => {
  const etcd = fixture.connect();
  const view = await etcd.view("view/limits/");
  await assert.rejects(
    view.until(() => false, { timeoutMs: 1 }),
    /deadline exceeded/,
  );
  const change = view.changes().next();
  etcd.close();
  assert.equal((await change).done, true);
  await using proxy = await FaultyProxy.to(fixture.server.endpoint);
  proxy.silence();
  const far = fixture.connect({ endpoints: proxy.endpoint });
  await assert.rejects(far.view("a", { timeoutMs: 1 }), /deadline exceeded/);
});

onEach("until refuses an async condition, which would always count as true", async (fixture) => {
  await using view = await fixture.connect().view("async/");
  await assert.rejects(view.until((() => Promise.resolve(false)) as never), /must not be async/);
});

onEach("views that open together each follow their own keys", async (fixture) => {
  const etcd = fixture.connect().namespace("own/");
  const names = ["api", "pay", "cfg"];
  const views = await Promise.all(names.map((name) => etcd.view(`${name}/`)));
  for (const name of names) await etcd.put(`${name}/1`, name);
  for (const [at, view] of views.entries()) {
    await view.until((now) => now.size > 0);
    assert.deepEqual([...view.keys()], [`${names[at]}/1`]);
  }
});

onEach("a watch that is closed before it was created takes no other's events", async (fixture) => {
  const etcd = fixture.connect().namespace("early/");
  const watches = ["a", "b", "c", "d"].map((key) => etcd.watch(key));
  for (const at of [0, 2]) watches[at]!.close();
  await assert.rejects(take(etcd.watch({ from: "z", to: "a" }), 1));
  await Promise.all([watches[1]!.ready, watches[3]!.ready]);
  for (const key of ["a", "b", "c", "d"]) await etcd.put(key, "1");
  assert.equal((await take(watches[1]!, 1))[0]?.key, "b");
  assert.equal((await take(watches[3]!, 1))[0]?.key, "d");
});

onEach("a quiet watch that resumes beside another is no restore", async (fixture) => {
  const etcd = fixture.connect().namespace("beside/");
  await using other = etcd.watch("key");
  const revision = (await other.ready) + 1;
  await using proxy = await FaultyProxy.to(fixture.server.endpoint);
  const far = fixture.connect({ endpoints: proxy.endpoint }).namespace("beside/");
  await using watch = far.watch("key", { revision });
  assert.equal(await watch.ready, revision - 1);
  // A view shares the stream, so it is current again only after the watch has resumed.
  const view = await far.view("other");
  proxy.cut();
  await view.until((now) => !now.isCurrent);
  await view.until((now) => now.isCurrent);
  await etcd.put("key", "1");
  assert.equal((await take(watch, 1))[0]?.modRevision, revision);
});

onEach("a history ends although later revisions belong to other keys", async (fixture) => {
  const etcd = fixture.connect().namespace("past/");
  await etcd.put("a", "1");
  await etcd.delete("a");
  await etcd.put("b", "1");
  const events = await take(etcd.history("a"), Infinity);
  assert.deepEqual(
    events.map(({ type, key }) => `${type} ${key}`),
    ["put a", "delete a"],
  );
});

onEach("a second loop over a watch throws, and the first keeps its events", async (fixture) => {
  const etcd = fixture.connect();
  const watch = etcd.watch("two loops");
  await watch.ready;
  const first = take(watch, 1);
  await assert.rejects(take(watch, 1), { name: "TypeError", message: /another loop/ });
  await etcd.put("two loops", "1");
  assert.equal((await first).length, 1);
});

onEach("a busy loop throws if another has taken over its watch", async (fixture) => {
  const etcd = fixture.connect();
  const watch = etcd.watch("taken over");
  await watch.ready;
  const busy = watch[Symbol.asyncIterator]();
  await etcd.put("taken over", "1");
  await busy.next();
  const second = take(watch, 1);
  await assert.rejects(busy.next(), /another loop/);
  await etcd.put("taken over", "2");
  assert.equal((await second).length, 1);
});

onEach("a view that its signal has closed warns once, with the true reason", async (fixture) => {
  const etcd = fixture.connect();
  using warnings = warningsOf("QUORATE_STALE_READ");
  await etcd.put("frozen/a", "1");
  const limit = new AbortController();
  const view = await etcd.view("frozen/", { signal: limit.signal });
  const watch = etcd.watch("frozen/a", { signal: limit.signal });
  const closed = await etcd.view("frozen/", { signal: limit.signal });
  closed.close();
  const waiting = view.until((now) => now.has("frozen/b"));
  limit.abort(new DOMException("too late", "TimeoutError"));
  const reason = "the view was closed because its signal timed out";
  await assert.rejects(waiting, { message: reason, cause: limit.signal.reason });
  assert.deepEqual([closed.size, closed.error?.message], [1, "the view was closed"]);
  assert.deepEqual([view.isCurrent, view.error?.message], [false, reason]);
  assert.equal(watch.error?.message, "the watch was closed because its signal timed out");
  await new Promise(setImmediate);
  assert.equal(warnings.messages.length, 0);
  assert.deepEqual([view.get("frozen/a")?.text, view.size], ["1", 1]);
  await new Promise(setImmediate);
  assert.equal(warnings.messages.length, 1);
  assert.ok(warnings.messages[0]!.startsWith(reason));
});
