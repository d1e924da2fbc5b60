// The record of quorate apply with several pipelines, and with users who may not read the secrets.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Etcd } from "../../../src/client/index.ts";
import { kinds } from "../../client/servers.ts";
import { outputOf } from "../../support/quorate.ts";
import { applyingFile, refusalOf, revisionOf, shopOn, teamOn } from "./applying.ts";
import { applying, fileOf, keysBelow } from "./pipeline.ts";

/** One of two pipelines, `a` and `b`, which each own the folder of their name. */
const pipeline = (own: "a" | "b", content: string): string[] =>
  applyingFile(
    `${own}.yaml`,
    `${own}: ${content}`,
    "--prune",
    `--exclude=${own === "a" ? "b" : "a"}/*`,
  );

async function listWholeFile(root: Etcd): Promise<void> {
  const key = "_quorate/applications/shop/definition";
  const definition = (await root.get(key))!.json() as object;
  await root.put(key, JSON.stringify({ ...definition, files: ["extra.conf"] }));
}

const wholeFile = (content: string): string[] => [
  "apply",
  `extra.conf=${fileOf("extra.conf", content)}`,
  "--app=shop",
  "--env=prod",
];

/** Does what `quorate set` does with a secret. */
async function makeSecret(root: Etcd, name: string, value: string): Promise<void> {
  await root.put(`secrets/shop/prod/${name}`, value);
  await root.delete(`shop/prod/${name}`);
  await outputOf(root, "--user=root:pw", "app", "update-roles", "--yes");
}

test("a developer takes back a change and a deletion by request", async (t) => {
  const { root, run, passes, release } = await teamOn(t, "quorate");
  await passes("rel", ...applying("pool: 5\nlevel: info"));
  await root.put("shop/prod/pool", "50");
  await root.delete("shop/prod/level");
  const file = (...flags: string[]) => applying("pool: 5\nlevel: info", ...flags);
  const { err } = await run("dev", ...file("--dry-run"));
  assert.match(err, /level was deleted by root/);
  await release(...file("--overwrite=pool,level"));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { level: "info", pool: "5" });
});

test("a deletion stays a conflict after the run of a pipeline that excludes it", async (t) => {
  const etcd = await shopOn(t);
  const [a, b] = [pipeline("a", "{x: 1, z: 2}"), pipeline("b", "{x: 1, z: 2}")];
  await outputOf(etcd, ...a);
  await outputOf(etcd, ...b);
  await etcd.delete("shop/prod/b/x");
  await outputOf(etcd, ...a);
  assert.match(await refusalOf(etcd, b), /b\/x was deleted/);
});

test("a deletion stays a conflict after a run that could not have pruned the name", async (t) => {
  const etcd = await shopOn(t);
  await listWholeFile(etcd);
  const a = applyingFile("a/prod.yaml", "a: 1");
  const others = {
    b: applyingFile("b/prod.yaml", "b: 1"),
    c: applyingFile("c.yaml", "c: 1"),
    "extra.conf": wholeFile("limit 5;"),
  };
  await outputOf(etcd, ...a);
  for (const [name, other] of Object.entries(others)) {
    await outputOf(etcd, ...other);
    await etcd.delete(`shop/prod/${name}`);
    await outputOf(etcd, ...a, ...(name === "b" ? [] : ["--prune"]));
    assert.match(await refusalOf(etcd, other), new RegExp(`${name} was deleted`));
  }
});

test("a deleted setting can leave its file, also a renamed one, and come back", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, ...applying("a: 1\nb: 1\nc: 1\nd: 1"));
  await etcd.delete("shop/prod/b");
  await outputOf(etcd, ...applying("a: 1\nc: 1\nd: 1"));
  await outputOf(etcd, ...applying("a: 1\nc: 1\nd: 1", "--prune"));
  await outputOf(etcd, ...applying("a: 1\nb: 2\nc: 1\nd: 1"));
  await etcd.delete("shop/prod/c");
  const renamed = (yaml: string, ...flags: string[]) =>
    applyingFile("renamed.yaml", yaml, "--prune", ...flags);
  await outputOf(etcd, ...renamed("a: 1\nb: 2", "--overwrite=d"));
  await outputOf(etcd, ...renamed("a: 1\nb: 2", "--check"));
  const all = "a: 3\nb: 3\nc: 3\nd: 3";
  assert.deepEqual((await refusalOf(etcd, renamed(all))).match(/\w+ was deleted/g), [
    "c was deleted",
  ]);
  await outputOf(etcd, ...renamed(all, "--overwrite=c"));
});

for (const kind of kinds) {
  test(`a developer neither shows nor requests a setting that has become a secret (${kind})`, async (t) => {
    const { root, run, passes, release } = await teamOn(t, kind);
    await passes("rel", ...applying("pool: 5\npartner: CHANGEME"));
    await makeSecret(root, "partner", "Zebra");
    const file = (...flags: string[]) => applying("pool: 6\npartner: Zebra", ...flags);
    for (const [expected, ...flags] of [
      [1, "--check"],
      [1, "--dry-run", "--json"],
      [1, "--request", "--reason=r", "--not-secret=*"],
      [0, "--dry-run", "--overwrite=*", "--not-secret=*"],
      [0, "--dry-run", "--overwrite=partner"],
    ] as const) {
      const { status, out, err } = await run("dev", ...file(...flags));
      assert.equal(status, expected, err);
      assert.doesNotMatch(out + err, /Zebra/);
    }
    const { out } = await release(...file("--overwrite=partner"));
    assert.doesNotMatch(out, /partner/);
    assert.deepEqual(await keysBelow(root, "shop/prod/"), { pool: "6" });
    assert.doesNotMatch((await run("dev", ...file("--check"))).out, /Zebra/);
  });
}

test("a developer takes back a hotfix that has emptied a setting", async (t) => {
  const { root, passes, release } = await teamOn(t, "quorate");
  await passes("rel", ...applying("proxy: http://p:80"));
  await root.put("shop/prod/proxy", "");
  await release(...applying("proxy: http://p:80", "--overwrite=proxy"));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { proxy: "http://p:80" });
});

test("a run supersedes no request for names that it excludes", async (t) => {
  const { root, passes, request, release } = await teamOn(t, "quorate");
  await passes("rel", ...pipeline("a", "{x: 1}"));
  await passes("rel", ...pipeline("b", "{x: 1}"));
  const open = await request(...pipeline("b", "{x: '5'}"));
  await passes("dev", ...pipeline("a", "{x: 1}"), "--request", "--reason=r");
  await release(...pipeline("a", "{x: 2}"));
  await passes("rel", "request", "approve", ...open);
  assert.equal((await root.get("shop/prod/b/x"))?.text, "5");
});

test("a run supersedes no request for a whole file that it lacks", async (t) => {
  const { root, passes, request } = await teamOn(t, "quorate");
  await listWholeFile(root);
  await passes("rel", ...applying("a: 1"));
  await passes("rel", ...wholeFile("limit 5;"));
  const open = await request(...wholeFile("limit 6;"));
  await passes("dev", ...applying("a: 1", "--prune", "--request", "--reason=r"));
  await passes("rel", "request", "approve", ...open);
  assert.equal((await root.get("shop/prod/extra.conf"))?.text, "limit 6;");
});

test("an equal path supersedes a request unless its names are excluded", async (t) => {
  const { root, passes, request } = await teamOn(t, "quorate");
  const a = (...flags: string[]) => applying("a: 1", "--exclude=b*", ...flags);
  const b = (yaml: string) => applying(yaml, "--exclude=a");
  await passes("rel", ...a());
  await passes("rel", ...b("b: 1"));
  await root.put("shop/prod/b", "2");
  // The first request changes only the record.
  for (const yaml of ["b: 2", "b: 3"]) {
    const open = await request(...b(yaml));
    await passes("dev", ...a("--prune", "--request", "--reason=r"));
    await passes("rel", "request", "approve", ...open);
  }
  await request(...b("b: 3\nb2: 1"));
  await passes("dev", ...b("b: 3"), "--request", "--reason=r");
  assert.deepEqual(await keysBelow(root, "_quorate/requests/"), {});
});

test("a renamed file supersedes the request for its names", async (t) => {
  const { root, passes, request } = await teamOn(t, "quorate");
  await passes("rel", ...applying("a: 1"));
  const [old] = await request(...applying("a: 2"));
  await request(...applyingFile("renamed.yaml", "a: 1"));
  assert.equal(await root.get(`_quorate/requests/${old}`), undefined);
});

test("an empty placeholder is not compared by those who may not read its secret", async (t) => {
  const { root, passes, release } = await teamOn(t, "quorate");
  const file = applying("pool: 5\npartner: ''\ndb: {password: ''}", "--prune");
  await release(...file);
  assert.equal((await root.get("shop/prod/partner"))?.text, "");
  for (const name of ["partner", "db/password"]) await makeSecret(root, name, "hush");
  assert.match((await passes("dev", ...file, "--dry-run")).err, /password was not compared/);
  await passes("rel", ...file);
  assert.match((await passes("dev", ...file, "--check")).err, /partner was not compared/);
});

test("a request that carries no record is replaced", async (t) => {
  const { root, passes, request, release } = await teamOn(t, "quorate");
  await root.put("shop/prod/auth/token", "bearer");
  const file = (token: string) => applying(`pool: 5\nauth: {token: ${token}}`, "--not-secret=*");
  const key = `_quorate/requests/${(await request(...file("bearer")))[0]}`;
  const { record, ...older } = (await root.get(key))!.json() as Record<string, unknown>;
  assert.ok(record);
  await root.put(key, JSON.stringify(older));
  await release(...file("bearer"));
  assert.equal(await root.get(key), undefined);
  await passes("rel", ...file("basic"));
});

test("a late approval of a first run leaves a rollback a conflict", async (t) => {
  const { root, run, passes, request } = await teamOn(t, "quorate");
  for (const name of ["a", "b", "c"]) await root.put(`shop/prod/${name}`, "1");
  const first = await request(...applyingFile("a.yaml", "a: 1"));
  const other = applyingFile("b.yaml", "b: 2", "--prune", "--exclude=a");
  await passes("rel", ...other, "--overwrite=b,c");
  await passes("rel", "undo", String(await revisionOf(root)), "--readable");
  await passes("rel", "request", "approve", ...first);
  const { err } = await run("rel", ...other);
  assert.match(err, /b was changed/);
  assert.match(err, /c was added/);
});

test("a conflict names the spelling of a copied hotfix", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, ...applying("db: {pool: 1}"));
  await etcd.put("shop/prod/db.timeout", "30");
  assert.match(
    await refusalOf(etcd, applying("db: {pool: 1, timeout: 30}")),
    /db\.timeout was added .* because they spell it db\/timeout/,
  );
  await outputOf(etcd, ...applying("db: {pool: 1}\ndb.timeout: 30"));
});

test("a file is removed without a conflict after a run in which it has no settings", async (t) => {
  const etcd = await shopOn(t);
  const main = applying("a: 1", "--prune");
  await outputOf(etcd, ...main, fileOf("sale.yaml", "discount: 1"));
  assert.match(await refusalOf(etcd, main), /another file, sale\.yaml/);
  await outputOf(etcd, ...main, fileOf("sale.yaml", "{}"));
  await outputOf(etcd, ...main);
});

test("a hotfix that is copied into the file passes, although it left a type mark behind", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, ...applying("zip: 1.10"));
  await etcd.put("shop/prod/zip", "7");
  assert.match(await refusalOf(etcd, applying("zip: 8")), /zip was changed/);
  await outputOf(etcd, ...applying("zip: 7", "--check"));
  await outputOf(etcd, ...applying("zip: 7"));
  await outputOf(etcd, ...applying("zip: 8"));
});
