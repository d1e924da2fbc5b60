// Tests the everyday calls on keys and values.
import assert from "node:assert/strict";
import { Code, EtcdError, isCompacted, op, when } from "../../src/client/index.ts";
import { testsOnEachServer } from "./servers.ts";

const onEach = testsOnEachServer();

onEach("a pair comes back as text and as bytes, with its revisions", async (fixture) => {
  const etcd = fixture.connect();
  const { revision } = await etcd.put("pair", "grüße");
  const pair = await etcd.get("pair");
  assert.deepEqual([pair?.key, pair?.text], ["pair", "grüße"]);
  assert.deepEqual([...pair!.bytes], [...Buffer.from("grüße")]);
  assert.deepEqual(
    [pair?.modRevision, pair?.createRevision, pair?.version],
    [revision, revision, 1],
  );
  assert.equal(pair?.lease, 0n);
  assert.equal(await etcd.get("absent"), undefined);
  await etcd.put("pair", "2");
  assert.equal((await etcd.get("pair", { revision }))?.text, "grüße");
});

onEach("invalid UTF-8 is never decoded silently", async (fixture) => {
  const etcd = fixture.connect();
  const key = Uint8Array.of(0xff, 0, 1);
  await etcd.put(key, Uint8Array.of(0xc3, 0x28));
  const pair = await etcd.get(key);
  assert.deepEqual([...pair!.bytes], [0xc3, 0x28]);
  assert.deepEqual([...pair!.keyBytes], [0xff, 0, 1]);
  assert.throws(() => pair!.text, /the value is not UTF-8 text: read it as bytes instead/);
  await etcd.put("mark", "\uFEFFa");
  assert.equal((await etcd.get("mark"))?.text, "\uFEFFa");
});

onEach("all pages of a listing come from one revision", async (fixture) => {
  const etcd = fixture.connect().namespace("pages/");
  const names = Array.from({ length: 1300 }, (_, at) => String(at).padStart(5, "0"));
  for (let at = 0; at < names.length; at += 100) {
    const puts = names.slice(at, at + 100).map((name) => op.put(name, "x".repeat(20)));
    await etcd
      .txn()
      .then(...puts)
      .commit();
  }
  const keys: string[] = [];
  for await (const { key } of etcd.list({ prefix: "" })) {
    // Put a key beyond the first page, where a later read would find it.
    if (keys.push(key) === 1) await etcd.put("99999", "late");
  }
  assert.deepEqual(keys, names);
  assert.equal(await etcd.count({ prefix: "" }), names.length + 1);
  const some = await etcd.list({ from: "00010", to: "00020" }, { limit: 3 }).all();
  assert.deepEqual(
    some.map(({ key }) => key),
    ["00010", "00011", "00012"],
  );
  const sort = { by: "key", order: "descending" } as const;
  const [last] = await etcd.list({ prefix: "" }, { sort, limit: 1 }).all();
  assert.equal(last?.key, "99999");
});

onEach("a guarded write happens, or says what is there instead", async (fixture) => {
  const etcd = fixture.connect();
  const first = await etcd.put("guard", "1", { ifAbsent: true });
  const second = await etcd.put("guard", "2", { ifAbsent: true });
  assert.equal(first.written, true);
  assert.equal(second.written, false);
  assert.equal(!second.written && second.current?.text, "1");
  const read = await etcd.get("guard");
  assert.equal((await etcd.put("guard", "3", { ifUnchanged: read })).written, true);
  assert.equal((await etcd.put("guard", "4", { ifUnchanged: read })).written, false);
  // A key that was absent when it was read must still be absent.
  assert.equal((await etcd.put("guard", "5", { ifUnchanged: undefined })).written, false);
  const before = await etcd.put("guard", "6", { previous: true });
  assert.equal(before.previous?.text, "3");
});

onEach("concurrent updates lose no change", async (fixture) => {
  const etcd = fixture.connect();
  const add = (): Promise<unknown> =>
    etcd.update("sum", (before) => String(Number(before?.text ?? 0) + 1));
  await Promise.all(Array.from({ length: 20 }, add));
  assert.equal((await etcd.get("sum"))?.text, "20");
});

onEach("a transaction gives the results of the branch that was taken", async (fixture) => {
  const etcd = fixture.connect();
  const txn = etcd
    .txn()
    .if(when.absent("txn/a"), when.absent({ prefix: "txn/" }))
    .then(op.put("txn/a", "1"), op.count({ prefix: "txn/" }))
    .else(op.get("txn/a"), op.delete({ prefix: "txn/" }));
  const first = await txn.commit();
  assert.ok(first.succeeded);
  assert.equal(first.results[1], 1);
  const second = await txn.commit();
  assert.ok(!second.succeeded);
  assert.deepEqual([second.results[0]?.text, second.results[1]], ["1", 1]);
  await etcd.put("txn/b", "5");
  const compared = etcd.txn().if(when.value("txn/b", ">", "4"), when.version("txn/b", "=", 1));
  assert.ok((await compared.commit()).succeeded);
});

onEach("a delete returns the number of keys, and their pairs", async (fixture) => {
  const etcd = fixture.connect().namespace("gone/");
  for (const name of ["a", "b", "c"]) await etcd.put(name, name);
  const { deleted, previous } = await etcd.delete({ prefix: "" }, { previous: true });
  assert.deepEqual([deleted, previous.map(({ text }) => text)], [3, ["a", "b", "c"]]);
  assert.equal((await etcd.delete("a")).deleted, 0);
});

onEach("a namespace sees its own keys only, under their short names", async (fixture) => {
  const etcd = fixture.connect();
  const app = etcd.namespace("app/").namespace("one/");
  await app.put("k", "v");
  await etcd.put("app/zero", "other");
  assert.equal((await etcd.get("app/one/k"))?.text, "v");
  assert.deepEqual(
    (await app.list({ prefix: "" }).all()).map(({ key }) => key),
    ["k"],
  );
  assert.deepEqual(
    (await app.list({ from: "a" }).all()).map(({ key }) => key),
    ["k"],
  );
  assert.ok(
    (
      await app
        .txn()
        .if(when.value("k", "=", "v"))
        .commit()
    ).succeeded,
  );
  await assert.rejects(app.put("", "v"), { message: "etcdserver: key is not provided" });
});

onEach(
  "errors have the server's code and message, and the type guards recognize them",
  async (fixture) => {
    const etcd = fixture.connect();
    const { revision } = await etcd.put("old", "1");
    await etcd.put("old", "2");
    await etcd.compact(revision + 1);
    const error: unknown = await etcd.get("old", { revision }).catch((why: unknown) => why);
    assert.ok(error instanceof EtcdError && isCompacted(error));
    assert.deepEqual(
      [error.code, error.message, error.isRetryable],
      [Code.OutOfRange, "etcdserver: mvcc: required revision has been compacted", false],
    );
    assert.match(error.stack ?? "", /values\.test\.ts/);
  },
);

onEach("concurrent transfers preserve the total", async (fixture) => {
  const etcd = fixture.connect().namespace("bank/");
  for (const name of ["a", "b", "c"]) await etcd.put(name, "100");
  const move = (from: string, to: string): Promise<void> =>
    etcd.transact(async (draft) => {
      const [have, get] = [await draft.get(from), await draft.get(to)];
      draft.put(from, String(Number(have?.text) - 1));
      draft.put(to, String(Number(get?.text) + 1));
    });
  const ways = [
    ["a", "b"],
    ["b", "c"],
    ["c", "a"],
    ["b", "a"],
  ] as const;
  await Promise.all([...ways, ...ways, ...ways].map(([from, to]) => move(from, to)));
  const left = (await etcd.list({ prefix: "" }).all()).map(({ text }) => Number(text));
  assert.deepEqual(left, [103, 97, 100]);
});
