// Undo, restore, copy, rename and import through the console's server, among leases and other writers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { op } from "../../../src/client/index.ts";
import type { Edit } from "../../../src/centre/console/server/index.ts";
import { startFileConsole } from "./file-console.ts";
import { ask } from "./test-console.ts";

const { url, etcd, preview } = await startFileConsole();

/** Returns the report of work that was not finished. */
const run = async (action: string, args: object) =>
  (
    await ask<{ report?: { summary: string; notes: string[] } } | undefined>(url, "run", {
      action,
      args,
    })
  )?.report;

const state = async (prefix: string): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await etcd.list({ prefix }).all()).map(({ key, text }) => [key.slice(prefix.length), text]),
  );

async function putMany(prefix: string, count: number, value: string): Promise<number> {
  let revision = 0;
  for (let at = 0; at < count; at += 100) {
    const puts = Array.from({ length: 100 }, (_, more) =>
      op.put(`${prefix}${1000 + at + more}`, value),
    );
    ({ revision } = await etcd
      .txn()
      .then(...puts)
      .commit());
  }
  return revision;
}

test("an undo shows a lease that a write attached, and detaches it", async () => {
  const lease = await etcd.lease({ ttlSeconds: 600 });
  await etcd.put("leased/cfg", "good");
  const { revision } = await etcd.put("leased/cfg", "good", { lease });
  const selection = { prefix: "leased/" };
  const compared = await ask<{ items: Edit[] }>(url, "compare", {
    selection,
    from: String(revision - 1),
    to: "",
  });
  assert.match(compared.items[0]!.note!, /^attached to lease/);
  assert.match(
    (await preview("undo", { selection, revision })).edits[0]!.note!,
    /^detached from lease/,
  );
  await run("undo", { selection, revision });
  await lease.revoke();
  assert.deepEqual(await state("leased/"), { cfg: "good" });
});

test("a revert and a rename of a prefix leave a held lock alone, unless they are asked not to", async () => {
  await using lease = await etcd.lease({ ttlSeconds: 600 });
  const { revision: to } = await etcd.put("app/conf", "good");
  await etcd.put("app/conf", "bad");
  await etcd.put("app/lock", "held", { lease });
  const selection = { prefix: "app/" };
  assert.match(
    (await preview("revert", { selection, to })).options[0]!.warning!,
    /1 key left out.*app\/lock/,
  );
  assert.equal((await preview("revert", { selection, to, includeLeased: true })).count, 2);
  await run("revert", { selection, to });
  await run("rename", { selection, target: "moved/" });
  assert.deepEqual(
    [await state("app/"), await state("moved/")],
    [{ lock: "held" }, { conf: "good" }],
  );
  await run("rename", { selection: { key: "app/lock" }, target: "moved/lock" });
  assert.equal((await etcd.get("moved/lock"))!.lease, lease.id);
});

test("half of a move is taken back only on request, also if the list hides leases", async () => {
  await using lease = await etcd.lease({ ttlSeconds: 600 });
  await etcd.put("move/todo", "job", { lease });
  const move = etcd.txn().then(op.delete("move/todo"), op.put("move/done", "job"));
  const { revision } = await move.commit();
  const args = { selection: { prefix: "move/" }, revision, to: revision - 1, hidesLeased: true };
  for (const action of ["undo", "revert"]) {
    const { isRefused, options } = await preview(action, args);
    assert.ok(isRefused);
    assert.deepEqual(
      options.map(({ name }) => name),
      ["includeLeased"],
    );
    await assert.rejects(run(action, args), /Nothing was written, .*part of a transaction/);
    assert.ok(!(await preview(action, { ...args, partial: true })).isRefused);
  }
  assert.deepEqual(await state("move/"), { done: "job" });
  await run("undo", { ...args, includeLeased: true });
  assert.deepEqual(await state("move/"), { todo: "job" });
});

test("a search restores only the keys that it shows, and names the others", async () => {
  await etcd
    .txn()
    .then(...["ann", "bob", "eve"].map((name) => op.put(`people/${name}`, name)))
    .commit();
  const { revision } = await etcd.delete({ prefix: "people/" });
  const args = { selection: { prefix: "" }, text: "bob", revision };
  assert.match((await preview("undelete", args)).options[0]!.warning!, /people\/ann, people\/eve/);
  await run("undelete", args);
  assert.deepEqual(await state("people/"), { bob: "bob" });
  await run("undelete", { ...args, isWhole: true });
  assert.equal(await etcd.count({ prefix: "people/" }), 3);
});

test("an undo warns when the key was deleted later", async () => {
  await etcd.put("gone", "1");
  const { revision } = await etcd.put("gone", "2");
  await etcd.delete("gone");
  const { warnings } = await preview("undo", { selection: { key: "gone" }, revision });
  assert.match(warnings.join(), /^gone was changed again later/);
});

test("a large revert skips a busy key only on request, and finishes when it is repeated", async () => {
  const args = { selection: { prefix: "many/" }, to: await putMany("many/", 300, "good") };
  await putMany("many/", 300, "bad");
  const { at } = await preview("revert", args);
  await etcd.put("many/1150", "busy");
  await assert.rejects(run("revert", { ...args, at }), /Nothing was written.*many\/1150/);
  assert.ok(!Object.values(await state("many/")).includes("good"));
  const report = await run("revert", { ...args, at, skipsChanged: true });
  assert.equal(report?.summary, "299 of 300 keys changed.");
  assert.match(report.notes.join(), /many\/1150/);
  assert.equal(await run("revert", args), undefined);
  assert.deepEqual(new Set(Object.values(await state("many/"))), new Set(["good"]));
});

test("a large rename does not begin if a new name was taken after the preview", async () => {
  await putMany("old/", 200, "mine");
  const args = { selection: { prefix: "old/" }, target: "new/" };
  const { at } = await preview("rename", args);
  await etcd.put("new/1100", "theirs");
  await assert.rejects(run("rename", { ...args, at, skipsChanged: true }), /new\/1100/);
  assert.deepEqual(await state("new/"), { 1100: "theirs" });
  assert.equal(await etcd.count({ prefix: "old/" }), 200);
  assert.match((await preview("rename", args)).warnings.join(), /overwrites 1 key/);
  await run("rename", args);
  assert.deepEqual(
    [await etcd.count({ prefix: "old/" }), await etcd.count({ prefix: "new/" })],
    [0, 200],
  );
  await assert.rejects(
    preview("rename", { selection: { prefix: "new/" }, target: "new/in/" }),
    /outside that range/,
  );
});

test("every export is imported again, byte for byte", async () => {
  const stored = [
    Uint8Array.of(255, 0),
    Buffer.from("=1\r\n"),
    Buffer.from("'010"),
    Buffer.alloc(0),
  ];
  for (const [at, value] of stored.entries()) await etcd.put(`bytes/${at}`, value);
  for (const format of ["ndjson", "yaml", "csv"]) {
    const link = await ask<string>(url, "exportKeys", { selection: { prefix: "bytes/" }, format });
    const base64 = Buffer.from(await (await fetch(url + link)).arrayBuffer()).toString("base64");
    await run("importFile", {
      file: { name: `keys.${format}`, base64 },
      prefix: `${format}/`,
      format: "automatic",
    });
    const pairs = await etcd.list({ prefix: `${format}/bytes/` }).all();
    assert.deepEqual(
      pairs.map(({ bytes }) => [...bytes]),
      stored.map((bytes) => [...bytes]),
    );
  }
});

test("an export warns of keys with leases, and an import of it leaves them out", async () => {
  const selection = { prefix: "shop/" };
  const offerOf = <Offer>(format: string) =>
    ask<Offer>(url, "exportKeys", { selection, format, warns: true });
  await etcd.put("shop/color", "green");
  assert.equal(typeof (await offerOf("csv")), "string");
  const instance = await etcd.registry("shop/api").register("one", "here");
  assert.match((await offerOf<{ warning: string }>("csv")).warning, /they are left out/);
  const { link } = await offerOf<{ link: string }>("yaml");
  const base64 = Buffer.from(await (await fetch(url + link)).arrayBuffer()).toString("base64");
  await instance.close();
  await etcd.delete(selection);
  const args = { file: { name: "keys.yaml", base64 }, prefix: "", format: "automatic" };
  const preview = await ask(url, "preview", { action: "importFile", args });
  assert.match(
    JSON.stringify(preview),
    /1 key left out because the lease has expired or been revoked: shop\/api\/one/,
  );
  await ask(url, "run", { action: "importFile", args });
  assert.equal(await etcd.count(selection), 1);
});

test("an import asks for a profile, shortens a list, and names the keys that an earlier import has left", async () => {
  await etcd.put("left/hosts[1]", "old");
  await etcd.put("left/db/host", "old");
  const text = "spring.config.activate.on-profile=prod\nhosts[0]=new\ndb.host=new";
  const file = { name: "application.properties", base64: btoa(text) };
  const args = { file, prefix: "left/", format: "automatic" };
  await assert.rejects(preview("importFile", args), /Choose one with --profile/);
  const { warnings } = await preview("importFile", { ...args, profile: "prod" });
  assert.match(warnings!.join("\n"), /left over .*: etcdctl .* del -- '?left\/db\/host'?$/);
  await run("importFile", { ...args, profile: "prod" });
  assert.deepEqual(await state("left/"), { "db.host": "new", "db/host": "old", "hosts[0]": "new" });
});

test("an export that is imported in an open folder restores its keys", async () => {
  const selection = { prefix: "open/" };
  const dialog = { prefix: "open/", folder: "open/", format: "automatic" };
  const firstKey = async (args: object) =>
    (await preview("importFile", { ...dialog, ...args })).edits[0]!.key;
  await etcd.put("open/a", "good");
  for (const format of ["ndjson", "yaml", "csv"]) {
    const link = await ask<string>(url, "exportKeys", { selection, format });
    const base64 = Buffer.from(await (await fetch(url + link)).arrayBuffer()).toString("base64");
    const file = { name: `keys.${format}`, base64 };
    await etcd.put("open/a", "bad");
    assert.equal(await firstKey({ file, prefix: "other/", folder: "other/" }), "open/a");
    assert.equal(await firstKey({ file, prefix: "typed/" }), "typed/open/a");
    assert.equal(await firstKey({ file, addsFolder: true }), "open/open/a");
    await run("importFile", { ...dialog, file });
    assert.deepEqual(await state("open/"), { a: "good" });
  }
  assert.equal(await firstKey({ file: { name: "a.env", base64: btoa("B=1") } }), "open/B");
});

test("a rename says that later keys stay under the old prefix", async () => {
  await etcd.put("early/a", "1");
  const args = { selection: { prefix: "early/" }, target: "late/" };
  const { at, prompt } = await preview("rename", args);
  assert.match(prompt!, /after this preview stay under early/);
  await etcd.put("early/b", "2");
  await run("rename", { ...args, at });
  assert.deepEqual([await state("early/"), await state("late/")], [{ b: "2" }, { a: "1" }]);
});

for (const action of ["rename", "copy", "undo"]) {
  test(`${action} refuses if a key that already had the right value is deleted after the preview`, async () => {
    const source = `equal-${action}/source`;
    const target = `equal-${action}/target`;
    await etcd.put(target, "1");
    const { revision } = await etcd.txn().then(op.delete(target), op.put(source, "1")).commit();
    await etcd.put(target, "1");
    const args =
      action === "undo"
        ? { revision, selection: { prefix: "" } }
        : { selection: { key: source }, target };
    const { at } = await preview(action, args);
    await etcd.delete(target);
    await assert.rejects(run(action, { ...args, at }), /somebody changed \S+target/);
    assert.deepEqual(await state(`equal-${action}/`), { source: "1" });
    await etcd.put(target, "1");
    await run(action, action === "rename" ? args : { ...args, at });
    assert.equal(await etcd.count(source), action === "copy" ? 1 : 0);
  });
}

test("a rename in several transactions says how to take all of it back", async () => {
  const before = await putMany("wide/", 200, "x".repeat(10_000));
  const args = { selection: { prefix: "wide/" }, target: "wider/" };
  assert.match((await preview("rename", args)).warnings.join(), /An undo takes back only one/);
  const { stepResult } = await ask<{ stepResult: string }>(url, "run", { action: "rename", args });
  assert.match(stepResult, new RegExp(`2 revisions.*revert the keys to revision ${before}\\b`));
  for (const prefix of ["wide/", "wider/"])
    await run("revert", { selection: { prefix }, to: before });
  const counts = ["wide/", "wider/"].map((prefix) => etcd.count({ prefix }));
  assert.deepEqual(await Promise.all(counts), [200, 0]);
});
