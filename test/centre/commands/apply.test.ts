// quorate apply makes an environment equal to files.
import assert from "node:assert/strict";
import { dirname, relative } from "node:path";
import { test, type TestContext } from "node:test";
import type { Etcd } from "../../../src/client/index.ts";
import {
  applying,
  fileOf,
  keysBelow,
  schemaFlag,
  schemaKey,
  schemaOf,
  serverWith,
} from "./pipeline.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { startCluster } from "./shop.ts";

async function shopOn(t: TestContext, keys: Record<string, string> = {}): Promise<Etcd> {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=staging,prod", "--yes");
  for (const [key, value] of Object.entries(keys)) await etcd.put(key, value);
  return etcd;
}

const revisionOf = async (etcd: Etcd): Promise<number> => (await etcd.list("any").first()).revision;

test("apply writes files and their schema in one transaction, and a second run writes nothing", async (t) => {
  const etcd = await shopOn(t);
  const many = Array.from({ length: 300 }, (_, at) => `n${at}: ${at}\n`).join("");
  const words = applying(
    `${many}pool: 5\nport: 1234\nlicence: hush\n`,
    schemaFlag(10),
    "--reason=first",
  );
  const before = await revisionOf(etcd);
  const dry = await quorate(etcd, ...words, "--dry-run");
  assert.deepEqual([dry.status, await revisionOf(etcd)], [0, before], dry.err);
  const real = await quorate(etcd, ...words);
  // The second transaction records the revision of the secret.
  assert.deepEqual([real.status, await revisionOf(etcd)], [0, before + 2], real.err);
  assert.match(real.err, new RegExp(`quorate undo ${before + 1} `));
  assert.doesNotMatch(dry.out + dry.err + real.out + real.err, /hush/);
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { licence: "hush" });
  assert.deepEqual(await keysBelow(etcd, "shop/prod/p"), {
    ort: "1234",
    "ort~string/": "",
    ool: "5",
  });
  assert.equal((await etcd.get(schemaKey))?.text, schemaOf(10));
  assert.equal(await etcd.count({ prefix: "_quorate/decisions/shop/prod/2" }), 1);
  assert.match((await quorate(etcd, ...words)).err, /nothing to do/);
  assert.equal((await quorate(etcd, ...words, "--check")).status, 0);
  assert.equal(await revisionOf(etcd), before + 2);
  await outputOf(etcd, .../quorate (undo .*) --endpoints/.exec(real.err)![1]!.split(" "));
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), {});
});

test("drift and pruning cover the surplus, but never a secret, a shared key or a lease", async (t) => {
  const etcd = await shopOn(t, {
    "shop/shared/level": "info",
    "secrets/shop/prod/stripe": "hush",
    "shop/prod/db/password": "hush",
    "shop/prod/pool": "5",
    "shop/prod/old": "1",
    "shop/prod/both/x": "1",
    "_quorate/applications/cron/definition":
      '{"version":1,"environments":[{"name":"prod","prefixes":["shop/prod/both/"]}]}',
  });
  await using lease = await etcd.lease({ ttlSeconds: 60 });
  await etcd.put("shop/prod/leader", "me", { lease: lease.id });
  const drift = await quorate(etcd, ...applying("pool: 5", "--check", "--exclude=db/password"));
  assert.equal(drift.status, 1);
  assert.match(drift.err, /shop\/prod\/old is not in the files\n[^]*differ in 1 key/);
  await outputOf(etcd, ...applying("pool: 5"));
  assert.ok(await etcd.get("shop/prod/old"));
  assert.match(
    (await quorate(etcd, ...applying("pool: 5", "--prune"))).err,
    /password was added .* may be a secret/,
  );
  await outputOf(
    etcd,
    ...applying("pool: 5", "--prune", "--exclude=db/password", "--overwrite=old"),
  );
  assert.deepEqual(Object.keys(await keysBelow(etcd, "shop/")), [
    "prod/both/x",
    "prod/db/password",
    "prod/leader",
    "prod/pool",
    "shared/level",
  ]);
  assert.ok(await etcd.get("secrets/shop/prod/stripe"));
  await outputOf(etcd, ...applying("pool: 5", "--check", "--exclude=db/password"));
  assert.equal((await quorate(etcd, ...applying("pool: [", "--check"))).status, 2);
  assert.equal((await quorate(etcd, ...applying("pool: 5", "--check", "--env=live"))).status, 2);
});

test("a shortened list loses its surplus items without --prune", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/n[0]": "a", "shop/prod/n[1]": "b" });
  for (const text of ["n[0]=a\nn[1]=b\n", "n[0]=b\n"])
    await outputOf(etcd, "apply", fileOf("a.properties", text), "--app=shop", "--env=prod");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { "n[0]": "b" });
});

test("a placeholder does not let a secret become a setting unnoticed", async (t) => {
  const etcd = await shopOn(t, {
    "shop/prod/password": "",
    "shop/prod/url": "postgres://db/shop",
    "shop/prod/token": "changeme",
  });
  await outputOf(etcd, ...applying('password: ""\nurl: postgres://db/shop'));
  const yaml = "password: hush\nurl: postgres://app:hush@db/shop\n";
  const stopped = await quorate(etcd, ...applying(yaml));
  assert.equal(stopped.status, 1);
  assert.match(stopped.err, /password may be a secret[^]*url may be a secret/);
  await outputOf(etcd, ...applying(yaml, "--secret=*"));
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { token: "changeme" });
  await outputOf(etcd, ...applying("token: changeme"));
  assert.equal((await quorate(etcd, ...applying("token: a"))).status, 1);
  await outputOf(etcd, ...applying("token: b", "--not-secret=token"));
});

test("--secret is not ignored for a setting that exists", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/pay.live": "old", "shop/prod/bank": "old" });
  await outputOf(etcd, ...applying("pay.live: old"));
  const mistyped = await quorate(etcd, ...applying("bank: hush", "--secret=bnak"));
  assert.match(mistyped.err, /--secret bnak matches no setting/);
  await outputOf(etcd, ...applying("pay: { live: hush }", "--secret=pay/live"));
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { bank: "old" });
  const file = fileOf("a.env", "bank=old");
  await etcd.put("shop/prod/pool", "5");
  await outputOf(etcd, "import", file, "--prefix=shop/prod/", "--secret=bank");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "5" });
  assert.equal((await etcd.get("secrets/shop/prod/bank"))?.text, "old");
  const unread = await quorate(etcd, "import", file, "--prefix=other/", "--secret=bank");
  assert.match(unread.err, /no application that you can see reads these keys/);
  await outputOf(etcd, "app", "create", "old", "--env=prod", "--prefixes=other/", "--yes");
  const unplaced = await quorate(etcd, "import", file, "--prefix=other/", "--secret=bank");
  assert.match(unplaced.err, /old has no prefix for secrets in prod/);
  await outputOf(etcd, "import", fileOf("a.env", "password=a"), "--prefix=other/");
  assert.deepEqual(await keysBelow(etcd, "other/"), { password: "a" });
});

test("a whole file that is a secret does not replace one with a similar name", async (t) => {
  const etcd = await shopOn(t, { "secrets/shop/prod/tls/pem": "other" });
  const environments = [{ name: "prod", prefixes: ["shop/prod/"], secrets: "secrets/shop/prod/" }];
  const definition = { version: 1, environments, format: "raw", files: ["tls.pem", "tls/pem"] };
  await etcd.put("_quorate/applications/shop/definition", JSON.stringify(definition));
  await outputOf(
    etcd,
    "apply",
    `tls.pem=${fileOf("tls.pem", "hush")}`,
    "--app=shop",
    "--env=prod",
    "--secret=*",
  );
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), {
    "tls.pem": "hush",
    "tls/pem": "other",
  });
});

test("a new name that only looks secret stops the change once", async (t) => {
  const etcd = await shopOn(t);
  const yaml = "saltRounds: 12\ndb: {password: hush}\nSTRIPE: hush\n";
  const stopped = await quorate(etcd, ...applying(yaml, "--override-check"));
  assert.deepEqual([stopped.status, await keysBelow(etcd, "shop/")], [1, {}]);
  assert.match(stopped.err, /saltRounds may be a secret[^]*--secret NAME or --not-secret NAME/);
  const mistyped = await quorate(etcd, ...applying(yaml, "--secret=*,STRIP"));
  assert.match(mistyped.err, /--secret STRIP matches no setting/);
  await outputOf(etcd, ...applying(yaml, "--not-secret=saltRounds", "--secret=*,STRIPE"));
  const again = await quorate(
    etcd,
    ...applying(yaml.replaceAll("hush", "hush2").replace("12", "13"), "--overwrite=*"),
  );
  assert.equal(again.status, 0, again.err);
  assert.doesNotMatch(again.out + again.err, /hush/);
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { saltRounds: "13" });
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), {
    STRIPE: "hush2",
    "db/password": "hush2",
  });
  // An import goes to the same place.
  await outputOf(
    etcd,
    "import",
    fileOf("a.env", "STRIPE=hush3"),
    "--prefix=shop/prod/",
    "--overwrite=STRIPE",
  );
  assert.equal((await etcd.get("secrets/shop/prod/STRIPE"))?.text, "hush3");
  await outputOf(
    etcd,
    "import",
    fileOf("a.env", "STRIPE=default"),
    "--prefix=shop/prod/",
    "--if-absent",
  );
  assert.equal((await etcd.get("secrets/shop/prod/STRIPE"))?.text, "hush3");
});

test("a list with a secret item is stored with the secrets as a whole", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/u[0].name": "a", "shop/prod/x": "1" });
  await outputOf(etcd, "apply", fileOf("a.properties", "u[0].name=a"), "--app=shop", "--env=prod");
  const file = fileOf("a.properties", "u[0].name=a\nu[0].password=hush\n");
  await outputOf(etcd, "apply", file, "--app=shop", "--env=prod", "--secret=*");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { x: "1" });
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), {
    "u[0].name": "a",
    "u[0].password": "hush",
  });
});

test("a list of secrets becomes shorter through apply and import", async (t) => {
  const etcd = await shopOn(
    t,
    Object.fromEntries([0, 1, 2].map((at) => [`secrets/shop/prod/k[${at}]`, "old"])),
  );
  const stored = fileOf("a.properties", "x=1\nk[0]=old\nk[1]=old\nk[2]=old\n");
  await outputOf(etcd, "apply", stored, "--app=shop", "--env=prod");
  await outputOf(
    etcd,
    "apply",
    fileOf("a.properties", "x=1\nk[0]=a\nk[1]=b\n"),
    "--overwrite=k",
    "--app=shop",
    "--env=prod",
  );
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { "k[0]": "a", "k[1]": "b" });
  await outputOf(
    etcd,
    "import",
    fileOf("a.properties", "k[0]=a\n"),
    "--prefix=shop/prod/",
    "--overwrite=k",
  );
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { "k[0]": "a" });
});

test("publishing a schema lists the values that no longer fit, and they block no other change", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/pool": "50" });
  const published = await quorate(etcd, "apply", "--app=shop", "--env=prod", schemaFlag(10));
  assert.equal(published.status, 0, published.err);
  assert.match(published.err, /the stored value of shop\/prod\/pool does not fit the new schema/);
  await outputOf(etcd, ...applying("pool: 50\nother: 1"));
  assert.equal((await quorate(etcd, ...applying("pool: 51"))).status, 1);
  await outputOf(etcd, ...applying("pool: 51", schemaFlag(99)));
  const broken = `--schema=${fileOf("broken.json", "{")}`;
  assert.equal((await quorate(etcd, ...applying("pool: 1", broken))).status, 2);
});

test("a setting that only looks secret is pruned once the user names it, and a declared one never", async (t) => {
  const etcd = await shopOn(t, {
    "shop/prod/auth": "basic",
    "shop/prod/db/password": "hush",
    "shop/prod/licence": "hush",
    [schemaKey]: schemaOf(10),
  });
  const yaml = "auth: {mode: basic}";
  const refused = await quorate(etcd, ...applying(yaml, "--prune", "--not-secret=*"));
  assert.equal(refused.status, 1);
  assert.match(refused.err, /prod\/auth was added .* may be a secret/);
  await outputOf(
    etcd,
    ...applying(
      yaml,
      "--prune",
      "--not-secret=*",
      "--overwrite=auth,licence",
      "--exclude=db/password",
    ),
  );
  assert.deepEqual(Object.keys(await keysBelow(etcd, "shop/prod/")), [
    "auth/mode",
    "db/password",
    "licence",
  ]);
});

test("a made role knows who else reads a key that it would prune", async (t) => {
  const { admin, root, run } = await startCluster(t, "quorate", ["rel"]);
  await admin("app", "create", "shop", "--env=prod", "--yes");
  await admin("app", "grant", "shop", "--env=prod", "--as=releaser", "rel", "--yes");
  await root.put("shop/prod/queue", "jobs");
  const words = ["app", "create", "cron", "--env=prod", "--prefixes=shop/{env}/,cron/{env}/"];
  const planned = await run("rel", ...applying("pool: 5", "--prune", "--dry-run"));
  assert.doesNotMatch(planned.err, /warning/);
  await admin(...words, "--yes");
  assert.equal((await run("rel", ...applying("pool: 5", "--prune"))).status, 2);
  const asked = await run("rel", ...applying("pool: 5", "--prune", "--request", "--reason=r"));
  assert.match(asked.err, /queue is not in the files, and is kept, because cron in prod reads it/);
  assert.ok(await root.get("shop/prod/queue"));
});

test("a setting that has become a secret is hidden under its earlier key too", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/stripe": "hush", "shop/staging/stripe": "test" });
  const moved = await quorate(etcd, ...applying("stripe: hush\npool: 5", "--secret=stripe"));
  assert.match(moved.err, /Developers can still read its earlier values/);
  const revision = (await etcd.get("secrets/shop/prod/stripe"))!.modRevision;
  for (const words of [
    ["history", "shop/prod/stripe"],
    ["history", "shop/prod/stripe", "--json"],
    ["history", "shop/staging/stripe"],
  ]) {
    const out = await outputOf(etcd, ...words);
    assert.match(out, /••|"isSecret":true/);
    assert.doesNotMatch(out, /hush/);
  }
  assert.doesNotMatch(await outputOf(etcd, "undo", revision, "--readable", "--dry-run"), /hush/);
  assert.match(await outputOf(etcd, "history", "shop/prod/stripe", "--show-secrets"), /hush/);
});

test("a file that the definition lists is stored whole, next to the settings of others", async (t) => {
  const etcd = await serverWith(t, {
    "_quorate/applications/shop/definition":
      '{"version":1,"files":["app.yaml"],"environments":[{"name":"prod","prefixes":["prod/"]}]}',
    "prod/app.yaml": "a: 0\n",
  });
  const words = applying("pool: 5", `app.yaml=${fileOf("app.yaml", "a: 1 # kept\n")}`, "--prune");
  await outputOf(etcd, ...words, "--overwrite=app.yaml");
  assert.deepEqual(await keysBelow(etcd, "prod/"), { "app.yaml": "a: 1 # kept\n", pool: "5" });
  assert.equal((await quorate(etcd, ...words, "--check")).status, 0);
});

test("a listed file is stored whole under its path from the working directory", async (t) => {
  const file = fileOf("app.yaml", "a: 1\n");
  const name = relative(".", file);
  const environments = [{ name: "prod", prefixes: ["prod/"] }];
  const etcd = await serverWith(t, {
    "_quorate/applications/shop/definition": JSON.stringify({
      version: 1,
      files: [name],
      environments,
    }),
    [`prod/${name}`]: "a: 0\n",
  });
  await outputOf(etcd, ...applying("pool: 5", file, "--prune", `--overwrite=${name}`));
  assert.deepEqual(await keysBelow(etcd, "prod/"), { [name]: "a: 1\n", pool: "5" });
});

test("a shared role learns of an application that reads a part of its prefix", async (t) => {
  const { root, admin, run } = await startCluster(t, "quorate", ["rel"]);
  await admin("app", "create", "shop", "--env=prod");
  await admin("app", "grant", "shop", "--env=prod", "--as=releaser", "rel", "--yes");
  await root.put("shop/prod/queue/url", "jobs");
  await root.put("shop/prod/db/host", "db");
  const environments = [{ name: "prod", prefixes: ["shop/prod/db/", "cron/prod/"] }];
  await root.put(
    "_quorate/applications/cron/definition",
    JSON.stringify({ version: 1, environments }),
  );
  assert.match(await admin("app", "update-roles", "cron", "--yes"), /releaser: read shop\/prod\//);
  await admin("app", "grant", "shop", "--as=shared", "--prefix=shop/prod/", "rel", "--yes");
  await admin("app", "create", "mail", "--env=prod", "--prefixes=shop/prod/queue/,mail/", "--yes");
  const { status, err } = await run("rel", ...applying("pool: 5", "--prune"));
  assert.equal(status, 0, err);
  assert.ok(await root.get("shop/prod/queue/url"));
});

test("publishing a schema lists what it newly requires and is missing", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/pool": "5" });
  const schema = fileOf("required.json", '{"type":"object","required":["pool","host","port"]}');
  const { status, err } = await quorate(etcd, ...applying("host: a", `--schema=${schema}`));
  assert.equal(status, 0, err);
  assert.deepEqual(err.match(/requires \w+/g), ["requires port"]);
});

test("a part of a path never chooses the key of a whole file", async (t) => {
  const etcd = await serverWith(t, { "shop/shared/other": "1", "shop/prod/raw.site.yaml": "a: 1" });
  await outputOf(etcd, "app", "create", "shop", "--env=prod", "--format=raw");
  const file = fileOf("site.yaml", "a: 3");
  const named = `raw/site.yaml=${file}`;
  const command = ["apply", "--app=shop", "--env=prod", "--prune"];
  const errorOf = async (...paths: string[]) => (await quorate(etcd, ...command, ...paths)).err;
  for (const path of [file, "-"]) assert.match(await errorOf(path), /names no key for/);
  await outputOf(etcd, "app", "edit", "shop", "--files=raw/site.yaml,site.yaml", "--yes");
  assert.match(await errorOf(file), /pass raw\/site\.yaml=\S+ or site\.yaml=/);
  assert.match(await errorOf(`web.yaml=${file}`), /files do not list web\.yaml\n/);
  assert.match(await errorOf("site.yaml="), /lacks its path/);
  assert.match(await errorOf(named, named), /two files would be/);
  assert.match(await errorOf(dirname(file)), /is a directory/);
  await outputOf(etcd, ...command, named, "--overwrite=raw.site.yaml");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { "raw/site.yaml": "a: 3" });

  await outputOf(etcd, "app", "edit", "shop", "--format=json", "--yes");
  assert.match(await errorOf(dirname(file)), /is a directory/);
  assert.match(
    await errorOf(file, "--format=nested"),
    /site\.yaml is not in the files, and is kept/,
  );
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { a: "3", "raw/site.yaml": "a: 3" });
});

test("--format does not turn a listed file into settings", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "app", "edit", "shop", "--files=site.yaml", "--yes");
  const start = process.cwd();
  process.chdir(dirname(fileOf("site.yaml", "a: 3")));
  try {
    await outputOf(etcd, ...applying("pool: 5", "site.yaml", "--format=nested"));
  } finally {
    process.chdir(start);
  }
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "5", "site.yaml": "a: 3" });
});

test("no other spelling stands for the key of a whole file", async (t) => {
  const keys = { "shop/prod/app.yaml": "a: 1", "secrets/shop/prod/tls.key": "hush" };
  const etcd = await shopOn(t, { ...keys, "shop/staging/app/yaml": "x" });
  await outputOf(etcd, "app", "edit", "shop", "--files=app.yaml,tls.key,tls/key", "--yes");
  const nested = await quorate(etcd, ...applying("app: { yaml: x }"));
  assert.match(nested.err, /problem: the machines of shop in prod would refuse all settings/);
  const flat = await quorate(etcd, ...applying("app.yaml: x"));
  assert.match(flat.err, /prod\.yaml:1 would replace the whole file/);
  const promoted = await quorate(etcd, "promote", "--app=shop", "staging", "prod", "--all");
  assert.equal(promoted.status, 1, promoted.err);
  await outputOf(etcd, "app", "edit", "shop", "--format=raw", "--override-check", "--yes");
  const other = `tls/key=${fileOf("key", "other")}`;
  await outputOf(etcd, "apply", other, "--app=shop", "--env=prod", "--secret=tls/key");
  assert.equal((await etcd.get("secrets/shop/prod/tls/key"))?.text, "other");
  for (const [key, value] of Object.entries(keys)) assert.equal((await etcd.get(key))?.text, value);
});

test("a schema that names a password is shown, unless it contains one", async (t) => {
  const etcd = await shopOn(t);
  const publish = (password: object): Promise<string> => {
    const file = fileOf("s.json", JSON.stringify({ properties: { password } }));
    return outputOf(etcd, "apply", "--app=shop", "--env=prod", `--schema=${file}`, "--json");
  };
  assert.match(await publish({ type: "string" }), /"after":\{"value":.*password/);
  assert.doesNotMatch(await publish({ default: "postgres://app:hush@db/shop" }), /hush/);
});

test("a definition that returns by undo or import protects its keys from pruning", async (t) => {
  const { root, admin, run } = await startCluster(t, "quorate", ["rel"]);
  const key = "_quorate/applications/cron/definition";
  await admin("app", "create", "shop", "--env=prod");
  await root.put("shop/prod/queue/url", "jobs");
  await admin("app", "create", "cron", "--env=prod", "--prefixes=shop/prod/queue/", "--yes");
  const exported = fileOf("cron.ndjson", await admin("export", key));
  await admin("app", "delete", "cron", "--yes");
  const deletion = await revisionOf(root);
  await admin("app", "grant", "shop", "--env=prod", "--as=releaser", "rel", "--yes");
  const imported = await run("root", "import", exported);
  assert.equal(imported.status, 1);
  assert.match(imported.err, /problem: the roles shop\/prod\/releaser would not fit/);
  const undone = await run("root", "undo", deletion);
  assert.match(undone.err, /releaser: read _quorate\/applications\/cron\/[^]*: read shop\/prod\//);
  const pruning = await run("rel", ...applying("pool: 5", "--prune"));
  assert.match(pruning.err, /url is not in the files, and is kept, because cron in prod reads it/);
  assert.equal(pruning.status, 2);
  await root.put(key, "{");
  const unknown = await run("root", ...applying("pool: 5", "--prune"));
  assert.match(unknown.err, /problem: it is unknown .* the definition of cron is invalid/);
  assert.ok(await root.get("shop/prod/queue/url"));
});
