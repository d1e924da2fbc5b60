// quorate set.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import type { Etcd } from "../../../src/client/index.ts";
import { runQuorate } from "../../../src/programs/quorate/run-quorate.ts";
import { sampledKinds } from "../../support/bulk.ts";
import { outputOf, quorate, refusalOf, type Said } from "../../support/quorate.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { keysBelow, schemaKey, schemaOf, serverWith } from "./pipeline.ts";
import { startCluster } from "./shop.ts";

const inProd = ["set", "--app=shop", "--env=prod"];

async function shopWith(t: TestContext, keys: Record<string, string>): Promise<Etcd> {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=staging,prod", "--yes");
  for (const [key, value] of Object.entries(keys)) await etcd.put(key, value);
  return etcd;
}

async function piped({ endpoints }: Etcd, text: string, ...words: string[]): Promise<Said> {
  const output = { out: "", err: "" };
  const flags = [`--endpoints=${endpoints.join()}`, `--command-timeout=${waitMsMax}ms`];
  const status = await runQuorate([...flags, ...inProd, ...words], {
    out: (data) => void (output.out += Buffer.from(data).toString()),
    err: (data) => void (output.err += data),
    environment: {},
    async *input() {
      yield Buffer.from(text);
    },
  });
  return { status, ...output };
}

const rendered = async (etcd: Etcd): Promise<unknown> =>
  JSON.parse(await outputOf(etcd, "render", "--app=shop", "--env=prod", "--format=json"));

test("a list cannot get both a whole value and items", async (t) => {
  const etcd = await shopWith(t, { "shop/prod/nodes": '["a","b"]', "shop/prod/a[0]": "1" });
  await outputOf(etcd, ...inProd, "a[1]=2", 'nodes=["c"]');
  for (const words of [["nodes[0]=z"], ["a=[7]"], ["nodes[0]/password=hush", "--secret=*"]])
    assert.match(
      await refusalOf(etcd, ...inProd, ...words),
      /problem: .* both as one value and as items/,
    );
  assert.deepEqual(await keysBelow(etcd, "secrets/"), {});
  await outputOf(etcd, ...inProd, "nodes[0]=z", "--delete=nodes");
});

test("a number or a list becomes text only if its type is named", async (t) => {
  const keys = { "shop/prod/n": "5", "shop/shared/hosts": '["a"]', "shop/prod/level": "info" };
  const etcd = await shopWith(t, keys);
  for (const word of ["n=", "n=five", "hosts=c"])
    assert.match(await refusalOf(etcd, ...inProd, word), /would become text.* --type \w+=string/);
  await outputOf(etcd, ...inProd, "n=6.5", 'hosts=["c"]', "level=", "new=text");
  await outputOf(etcd, ...inProd, "n=five", "--type=n=string");
  assert.deepEqual(await rendered(etcd), { n: "five", hosts: ["c"], level: "", new: "text" });
});

test("values are set and deleted in one revision, and keep the application's spelling", async (t) => {
  const etcd = await shopWith(t, {
    "shop/shared/log/level": "info",
    "shop/staging/db/pool": "5",
    "shop/prod/db/host": "old",
    "shop/prod/nodes[0]": "1",
    "shop/prod/nodes[0]~string/": "",
    "shop/prod/nodes[1]": "b",
  });
  const words = [...inProd, "db.host=a=b", "db.pool=20", "log.level=warn", "--delete=nodes"];
  const before = await keysBelow(etcd, "shop/");
  const planned = await outputOf(etcd, ...words, "--dry-run");
  assert.deepEqual(await keysBelow(etcd, "shop/"), before);
  const { out, err } = await quorate(etcd, ...words);
  assert.equal(out, planned);
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), {
    "db/host": "a=b",
    "db/pool": "20",
    "log/level": "warn",
  });
  assert.match((await quorate(etcd, ...inProd, "db/pool=20")).err, /nothing to do/);
  await outputOf(etcd, "undo", /5 keys set; .* quorate undo (\d+)/.exec(err)![1]!);
  assert.deepEqual(await keysBelow(etcd, "shop/"), before);
});

test("a gap in a list gets a warning, but a shorter list and a map of numbers get none", async (t) => {
  const items = ["a", "b", "c"].map((text, at) => [`shop/prod/own[${at}]`, text] as const);
  const etcd = await shopWith(t, { ...Object.fromEntries(items), "shop/prod/pages[404]": "a" });
  const warningOf = async (word: string): Promise<string | undefined> =>
    /^warning: .* would have no (\S+),/m.exec(
      (await quorate(etcd, ...inProd, word, "--dry-run")).err,
    )?.[1];
  assert.equal(await warningOf("--delete=own[1]"), "own[1]");
  assert.equal(await warningOf("own[4]=e"), "own[3]");
  for (const word of ["--delete=own[2]", "own[3]=d", "pages[500]=b"])
    assert.equal(await warningOf(word), undefined, word);
});

test("typing the name of a setting that differs on purpose is enough, also in a request", async (t) => {
  const etcd = await shopWith(t, { "shop/staging/db/host": "test", "shop/prod/db/host": "live" });
  await outputOf(etcd, "app", "edit", "shop", "--differ=db/host", "--yes");
  const { out, err } = await quorate(
    etcd,
    ...inProd,
    "db.host=test",
    "--request",
    "--reason=r",
    "--json",
  );
  assert.match(err, /^warning: db\/host differs on purpose/m);
  const opened = JSON.parse(out) as { request: string; requestRevision: number };
  await outputOf(
    etcd,
    "request",
    "approve",
    opened.request,
    `--revision=${opened.requestRevision}`,
  );
  assert.deepEqual(await rendered(etcd), { db: { host: "test" } });
});

test("promote finds a name by the same spellings", async (t) => {
  const etcd = await shopWith(t, { "shop/prod/db/host": "old", "shop/staging/db/host": "new" });
  await outputOf(etcd, "promote", "--app=shop", "staging", "prod", "db.host");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { "db/host": "new" });
});

test("a name without a value is a secret from standard input, and is never printed", async (t) => {
  const etcd = await shopWith(t, { "shop/prod/pool": "1", "shop/prod/stripe/live": "hush-0" });
  for (const [name, given, stored] of [
    ["stripe.live", "hush-1\n", "hush-1"],
    ["stripe/live", " hush-2\r\n", " hush-2"],
    ["stripe/live", "hush\nlines\n", "hush\nlines\n"],
  ] as const) {
    const { status, out, err } = await piped(etcd, given, name, "--json");
    assert.equal(status, 0, err);
    assert.doesNotMatch(out + err, /hush/);
    assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { "stripe/live": stored });
  }
  assert.equal((await piped(etcd, "\n", "stripe/live")).status, 128);
  await piped(etcd, "4711\n", "door");
  await piped(etcd, "7\n", "pool", "--not-secret=pool");
  await outputOf(etcd, ...inProd, "--delete=stripe/live");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "7" });
  assert.deepEqual(await rendered(etcd), { door: "4711", pool: 7 });
});

test("a stored secret is replaced in place, but is emptied only on purpose", async (t) => {
  const keys = { "shop/prod/a": "hush", "shop/prod/b": "1", "secrets/shop/prod/mail": "hush-1" };
  const etcd = await shopWith(t, keys);
  assert.doesNotMatch(
    await outputOf(etcd, ...inProd, "mail=hush-2", "a=hush", "--secret=a"),
    /hush/,
  );
  assert.match(await refusalOf(etcd, ...inProd, "mail="), /would become empty/);
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { a: "hush", mail: "hush-2" });
  await outputOf(etcd, ...inProd, "mail=", "b=", "--overwrite=mail", "--type=b=string");
  assert.deepEqual(await rendered(etcd), { a: "hush", b: "", mail: "" });
});

test("the review and the types are those of the table", async (t) => {
  const etcd = await shopWith(t, { [schemaKey]: schemaOf(50), "shop/staging/zip": "A1" });
  assert.match(await refusalOf(etcd, ...inProd, "pool=51"), /--override-check/);
  assert.match(await refusalOf(etcd, ...inProd, "api/token=abc"), /may be a secret/);
  await outputOf(etcd, ...inProd, "pool=50", "port=80", "zip=123", "id=7", "--type=id=string");
  assert.deepEqual(await rendered(etcd), { pool: 50, port: "80", zip: "123", id: "7" });
});

test("a mistaken command line writes nothing, and quotes no value", async (t) => {
  const etcd = await shopWith(t, { "shop/shared/level": "info", "shop/prod/db/host": "a" });
  const before = await keysBelow(etcd, "");
  for (const [words, expected] of [
    [[], /give NAME=VALUE/],
    [["db/password", "hush"], /write NAME=VALUE/],
    [["=hush"], /must not be empty/],
    [["db/new=hush", "db.new=hush"], /db.new is named twice/],
    [["db/host=hush", "--delete=db.host"], /named twice/],
    [["shop/prod/db/host=hush"], /without its prefix/],
    [["--delete=level"], /inherits it from shop\/shared\//],
    [["--delete=db"], /has no such setting/],
    [["a=hush", "--type=a=number"], /cannot be read as a number/],
    [["a=hush", "--type=b=string"], /b has a type, but no value/],
    [["a=hush", "--secret=b"], /matches no setting/],
    [["a=hush", "--wait", "--dry-run"], /cannot be used together/],
  ] as const) {
    const err = await refusalOf(etcd, ...inProd, ...words);
    assert.match(err, expected);
    assert.doesNotMatch(err, /hush/);
  }
  assert.deepEqual(await keysBelow(etcd, ""), before);
});

test("--wait fails while too few machines have the stored change", async (t) => {
  const etcd = await shopWith(t, {});
  const err = await refusalOf(etcd, ...inProd, "a=1", "--wait", "--machines=1", "--timeout=1s");
  assert.match(err, /the settings are stored, but their delivery is not confirmed/);
});

for (const kind of sampledKinds)
  test(`a developer requests what a releaser may set, on ${kind}`, async (t) => {
    const { root, run, admin } = await startCluster(t, kind, ["ann", "dan"]);
    await admin("app", "create", "shop", "--env=staging,prod", "--yes");
    await admin("app", "grant", "shop", "ann", "--env=prod", "--as=developer", "--yes");
    await admin("app", "grant", "shop", "dan", "--env=prod", "--as=releaser", "--yes");
    const released = await run(
      "dan",
      ...inProd,
      "a=1",
      "b=1",
      "mail=hush",
      "--secret=mail",
      "--reason=start",
    );
    assert.equal(released.status, 0, released.err);
    const words = [...inProd, "a=2", "--delete=b"];
    assert.match((await run("ann", ...words)).err, /add --request/);
    const secret = await run(
      "ann",
      ...inProd,
      "mail=x",
      "--secret=mail",
      "--request",
      "--reason=r",
    );
    assert.match(secret.err, /A releaser of shop in prod can set it/);
    const { out } = await run("ann", ...words, "--request", "--reason=load", "--json");
    const { request, requestRevision } = JSON.parse(out) as {
      request: string;
      requestRevision: number;
    };
    assert.deepEqual(await keysBelow(root, "shop/prod/"), { a: "1", b: "1" });
    await run("dan", "request", "approve", request, `--revision=${requestRevision}`);
    assert.deepEqual(await keysBelow(root, "shop/prod/"), { a: "2" });
  });
