// A file never replaces a stored secret by itself.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { test, type TestContext } from "node:test";
import { runQuorate } from "../../../src/programs/quorate/run-quorate.ts";
import type { Etcd } from "../../../src/client/index.ts";
import { applying, fileOf, keysBelow, schemaKey, schemaOf, serverWith } from "./pipeline.ts";
import { outputOf, quorate, refusalOf } from "../../support/quorate.ts";
import { startCluster } from "./shop.ts";

const secrets = "secrets/shop/prod/";
const conflict = /stored secret, which the file would[^]*--exclude NAME/;

async function shopOn(t: TestContext, keys: Record<string, string>): Promise<Etcd> {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=prod", "--yes");
  for (const [key, value] of Object.entries(keys)) await etcd.put(key, value);
  return etcd;
}

const importing = (yaml: string, ...flags: string[]): string[] => [
  "import",
  fileOf("prod.yaml", yaml),
  "--prefix=shop/prod/",
  ...flags,
];

for (const [name, command] of Object.entries({ apply: applying, import: importing })) {
  test(`${name} leaves a secret alone for a blank, and stops for a placeholder`, async (t) => {
    const etcd = await shopOn(t, { [`${secrets}db/password`]: "hush" });
    const file = (value: string): string => `db:\n  host: h\n  password: ${value}\n`;
    for (const value of ["", '""', "null", "~"])
      for (const flag of ["--secret=db/password", "--overwrite=db/password", "--full"])
        await outputOf(etcd, ...command(file(value), flag));
    await outputOf(etcd, ...command(file("hush")));
    for (const value of ["changeme", '"null"', "${DB_PASSWORD}", "0"])
      for (const flag of [
        "--secret=db/password",
        "--override-check",
        "--overwrite=db",
        "--dry-run",
      ]) {
        const { status, out, err } = await quorate(etcd, ...command(file(value), flag));
        assert.equal(status, 1, err);
        assert.match(err, conflict);
        assert.doesNotMatch(out + err, /hush/);
      }
    for (const excluded of ["db/password", "db.password", "db/p*", "shop/prod/db/password"])
      await outputOf(etcd, ...command(file("changeme"), `--exclude=${excluded}`, "--overwrite=*"));
    assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "hush" });
    assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { "db/host": "h" });
    await outputOf(etcd, ...command(`${file("changeme")}a: 2\n`, "--exclude=db/password"));
    assert.equal((await etcd.get("shop/prod/a"))?.text, "2");
    await outputOf(etcd, ...command(file("new"), "--overwrite=db/password"));
    assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "new" });
  });

  test(`${name} treats a list of secrets as one name`, async (t) => {
    const list = { "u[0].name": "a", "u[0].password": "hush", "u[1].name": "b" };
    const etcd = await shopOn(t, {});
    for (const [key, value] of Object.entries(list)) await etcd.put(secrets + key, value);
    const words = (lines: string, ...flags: string[]): string[] =>
      command("", ...flags).with(
        1,
        fileOf("a.properties", `u[0].name=a\nu[0].password=\n${lines}`),
      );
    await outputOf(etcd, ...words("u[1].name=b"));
    assert.match(await refusalOf(etcd, ...words("")), /would shorten/);
    assert.match(await refusalOf(etcd, ...words("u[1].name=b\nu[2].name=c")), conflict);
    await outputOf(etcd, ...words("", "--exclude=u"));
    assert.deepEqual(await keysBelow(etcd, secrets), list);
    await outputOf(etcd, ...words("", "--overwrite=u"));
    assert.deepEqual(await keysBelow(etcd, secrets), { "u[0].name": "a", "u[0].password": "hush" });
  });

  test(`${name} protects a marked secret that is still among the settings`, async (t) => {
    const etcd = await shopOn(t, { [schemaKey]: schemaOf(10), "shop/prod/licence": "hush" });
    await outputOf(etcd, ...command('licence: ""'));
    assert.match(await refusalOf(etcd, ...command("licence: changeme")), conflict);
    assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { licence: "hush" });
    assert.deepEqual(await keysBelow(etcd, secrets), {});
  });
}

test("a blank does not erase a password that lies unmarked among the settings", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/password": "hush", "shop/prod/note": "a" });
  assert.match(await refusalOf(etcd, ...applying('password: ""')), /password may be a secret/);
  assert.match(await refusalOf(etcd, ...importing('password: ""')), /password may be a secret/);
  await outputOf(etcd, ...importing('password: ""\nnote: ""', "--exclude=password"));
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { note: "", password: "hush" });
  await outputOf(etcd, ...importing('password: ""', "--not-secret=password"));
  assert.equal((await etcd.get("shop/prod/password"))?.text, "");
});

test("apply protects a marked secret where there is no prefix for secrets", async (t) => {
  const etcd = await serverWith(t, { "prod/licence": "hush", [schemaKey]: schemaOf(10) });
  await outputOf(etcd, "app", "create", "shop", "--env=prod", "--prefixes=prod/", "--yes");
  await outputOf(etcd, ...applying('licence: ""', "--prune"));
  assert.match(await refusalOf(etcd, ...applying("licence: changeme")), conflict);
  assert.deepEqual(await keysBelow(etcd, "prod/"), { licence: "hush" });
  for (const licence of ["hush", "new"])
    await outputOf(etcd, ...applying(`licence: ${licence}`, "--overwrite=licence"));
  assert.deepEqual(await keysBelow(etcd, "prod/"), { licence: "new" });
});

test("standard input with the exact name, and an import into the secrets, replace a secret", async (t) => {
  const etcd = await shopOn(t, { [`${secrets}db/password`]: "hush" });
  let password = "hush";
  const piping = (...words: string[]): Promise<number> =>
    runQuorate(
      [`--endpoints=${etcd.endpoints.join()}`, "apply", "--app=shop", "--env=prod", ...words],
      {
        input: () => Readable.from([Buffer.from(JSON.stringify({ db: { password } }))]),
        out: () => {},
        err: () => {},
        environment: {},
      },
    );
  assert.equal(await piping("-"), 0);
  password = "piped";
  assert.equal(await piping("-"), 1);
  assert.equal(await piping("-", "--secret=db/*"), 1);
  assert.equal(await piping("-", fileOf("b.yaml", "db: {password: x}"), "--secret=db/password"), 1);
  assert.equal(await piping("-", "--secret=db/password"), 0);
  assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "piped" });
  await outputOf(etcd, "import", fileOf("b.yaml", "db: {password: x}"), `--prefix=${secrets}`);
  assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "x" });
});

test("apply neither writes, shortens nor prunes an excluded setting", async (t) => {
  const kept = { "n[0]": "a", "n[1]": "b", old: "1", pool: "5" };
  const etcd = await shopOn(t, {});
  for (const [key, value] of Object.entries(kept)) await etcd.put(`shop/prod/${key}`, value);
  const file = fileOf("a.properties", "n[0]=x\npool=6\nz=1");
  const words = applying("", "--exclude=n,old,pool", "--prune").with(1, file);
  await outputOf(etcd, ...words);
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { ...kept, z: "1" });
  await outputOf(etcd, ...words, "--check");
});

test("an import's exclusion means the same for settings and secrets", async (t) => {
  const kept = { "db/pool": "20", "n[0]": "a", "n[1]": "b", "n[2]": "c", old: "1" };
  const etcd = await shopOn(t, { [`${secrets}db/password`]: "hush" });
  for (const [key, value] of Object.entries(kept)) await etcd.put(`shop/prod/${key}`, value);
  const file = 'db: {pool: 1, password: CHANGEME}\n"n[0]": x\n"n[1]": z\nlevel: ';
  for (const excluded of [
    "db/*,n",
    "db/pool,db/password,n[0]*,old",
    "db.pool,db.password,n[2]",
    "shop/prod/db/*,shop/prod/n,shop/prod/old",
  ]) {
    const words = importing(`${file}"${excluded}"`, `--exclude=${excluded}`, "--json");
    const { leftOut } = JSON.parse(await outputOf(etcd, ...words)) as {
      leftOut: { key: string }[];
    };
    assert.deepEqual(leftOut.map(({ key }) => key.replace("shop/prod/", "")).sort(), [
      "db/password",
      "db/pool",
      "n[0]",
      "n[1]",
      "n[2]",
    ]);
    assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { ...kept, level: excluded });
  }
  // The mistake is named, and not the conflict that follows from it.
  for (const excluded of ["password", "pass*", "db/*,typo"]) {
    const refusal = await refusalOf(etcd, ...importing(`${file}a`, `--exclude=${excluded}`));
    assert.match(refusal, /does not match any key/);
    assert.doesNotMatch(refusal, conflict);
  }
  const byStoredKey = importing(`${file}a`, `--exclude=${secrets}*`, "--overwrite=*");
  assert.match(await refusalOf(etcd, ...byStoredKey), /db\/password under another key/);
  await outputOf(etcd, ...importing("db: {pool: 20}", "--exclude=db/pool", "--secret=db/pool"));
  assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "hush" });
  await outputOf(etcd, ...importing(`${file}a`, "--exclude=db/*", "--overwrite=db/password"));
  assert.deepEqual(await keysBelow(etcd, secrets), { "db/password": "CHANGEME" });
  assert.equal((await etcd.get("shop/prod/db/pool"))?.text, "20");
});

test("a pattern in --exclude covers every spelling of a name, and no other name", async (t) => {
  for (const command of [applying, importing]) {
    for (const [stored, given] of [
      ["db/pool", "db.pool: 1"],
      ["db.pool", "db: {pool: 1}"],
      ["db.pool", "db.pool: 1"],
    ] as const) {
      const etcd = await shopOn(t, {});
      await etcd.put(`shop/prod/${stored}`, "20");
      const words = command(`${given}\ndbx: 2`, "--exclude=db/*");
      const { status, err } = await quorate(etcd, ...words);
      assert.equal(status, 0, err);
      assert.doesNotMatch(err, /etcdctl del/);
      assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { [stored]: "20", dbx: "2" });
    }
  }
});

for (const kind of ["quorate", "etcd"] as const) {
  test(`a developer's run does not pass where a releaser's would stop (${kind})`, async (t) => {
    const { root, admin, run } = await startCluster(t, kind, ["dev"]);
    await admin("app", "create", "shop", "--env=prod", "--yes");
    await admin("app", "grant", "shop", "--env=prod", "--as=developer", "dev", "--yes");
    await root.put(schemaKey, schemaOf(10));
    for (const name of ["licence", "stripe"]) await root.put(secrets + name, "hush");
    for (const mode of ["--dry-run", "--check"]) {
      const stopped = await run("dev", ...applying("licence: changeme", mode));
      assert.equal(stopped.status, 1);
      assert.match(stopped.err, /problem: .*licence is a secret, which the file may change/);
      for (const flag of ["--exclude=licence", "--overwrite=licence"]) {
        const { status, err } = await run("dev", ...applying("licence: changeme", mode, flag));
        assert.equal(status, 0, err);
        assert.match(err, /not compared/);
        assert.doesNotMatch(err, /nothing to do/);
      }
    }
    // No schema tells the developer that these are secrets, but their list does.
    await root.put(`${secrets}db/password`, "hush");
    await admin("app", "update-roles", "--yes");
    const owned = "stripe: rotated\ndb: {password: rotated}\nlevel: info";
    const flags = ["--overwrite=stripe,db/password", "--request", "--reason=r"];
    const skipped = await run("dev", ...applying(owned, ...flags));
    assert.equal(skipped.status, 0, skipped.err);
    assert.match(skipped.err, /stripe counts as a secret, and was neither compared nor written/);
    const stored = JSON.stringify(await keysBelow(root, "_quorate/"));
    assert.match(stored, /shop\/prod\/level/);
    assert.doesNotMatch(skipped.out + skipped.err + stored, /rotated/);
    const asking = applying('licence: ""\nstripe:\npool: 5', "--request", "--reason=r", "--json");
    const asked = await run("dev", ...asking);
    assert.equal(asked.status, 0, asked.err);
    const made = JSON.parse(asked.out) as { request: string; requestRevision: number };
    await admin("request", "approve", made.request, `--revision=${made.requestRevision}`);
    assert.equal((await root.get("shop/prod/pool"))?.text, "5");
    assert.deepEqual(await keysBelow(root, secrets), {
      "db/password": "hush",
      licence: "hush",
      stripe: "hush",
    });
  });
}
