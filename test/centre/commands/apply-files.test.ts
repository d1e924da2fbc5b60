// quorate apply with files that are empty, broken, or easy to mistake for each other, and with their secrets.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { test, type TestContext } from "node:test";
import { kinds } from "../../client/servers.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { applyingFile, refusalOf, shopOn, teamOn } from "./applying.ts";
import { applying, fileOf, keysBelow, schemaFlag, schemaKey, serverWith } from "./pipeline.ts";

const prod = ["--app=shop", "--env=prod"];

function changeDirectory(t: TestContext, directory: string): void {
  const start = process.cwd();
  process.chdir(directory);
  t.after(() => process.chdir(start));
}

test("a broken file does not give production the base values", async (t) => {
  const etcd = await shopOn(t);
  const base = fileOf("base.yaml", "pay: sandbox\na: 1\nb: 1\nc: 1\nd: 1");
  const run = (yaml: string, ...flags: string[]): string[] => [
    "apply",
    base,
    ...applying(yaml, ...flags).slice(1),
  ];
  await outputOf(etcd, ...run("pay: live\na: 2\ne: 1"));
  for (const flags of [[], ["--prune"]]) {
    for (const empty of ["", "# nothing {}\n", "---\n"])
      assert.match(await refusalOf(etcd, run(empty, ...flags)), /prod\.yaml is empty/);
    for (const error of ["404: Not Found", '{"message":"Bad credentials"}'])
      assert.match(await refusalOf(etcd, run(error, ...flags)), /has lost 3 of its 3 settings/);
  }
  assert.match(await refusalOf(etcd, run("x: 1")), /run once with --overwrite pay,a\n/);
  await outputOf(etcd, ...run("x: 1", "--overwrite=pay,a"));
  await outputOf(etcd, ...run("{}", "--prune"));
  assert.deepEqual(Object.keys(await keysBelow(etcd, "shop/prod/")), ["a", "b", "c", "d", "pay"]);
});

test("a file of any format says with {} that it has no settings", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/kept": "1" });
  for (const name of ["a.properties", "a.toml", "a.env", "a.json"]) {
    await outputOf(etcd, ...applyingFile(name, name === "a.json" ? '{"a":1}' : "a=1"));
    await outputOf(etcd, ...applyingFile(name, "{}\n", "--prune", "--exclude=kept"));
    assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { kept: "1" }, name);
  }
});

test("a whole file becomes empty only by its name, and may then stay so", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "app", "edit", "shop", "--files=app.ini", "--yes");
  const run = (text: string): string[] => ["apply", `app.ini=${fileOf("app.ini", text)}`, ...prod];
  await outputOf(etcd, ...run("a=1\n"));
  for (const empty of ["", "\n"])
    assert.match(await refusalOf(etcd, run(empty)), /app\.ini is empty[^]*--overwrite app\.ini/);
  await outputOf(etcd, ...run(""), "--overwrite=app.ini");
  await outputOf(etcd, ...run(""));
});

test("two files with one base name are two files, and another directory is a conflict", async (t) => {
  const etcd = await shopOn(t);
  const payments = fileOf("payments/prod.yaml", "pay: live");
  fileOf("search/prod.yaml", "index: a");
  changeDirectory(t, dirname(dirname(payments)));
  await outputOf(etcd, "apply", "payments/prod.yaml", ...prod, "--prune");
  assert.match(
    await refusalOf(etcd, ["apply", "search/prod.yaml", ...prod, "--prune"]),
    /pay was applied from another file, \.\/payments\/prod\.yaml/,
  );
  await outputOf(etcd, "apply", fileOf("payments/prod.yaml", "pay: new"), ...prod);
  process.chdir("payments");
  fileOf("payments/prod.yaml", "pay: newer");
  assert.match(await refusalOf(etcd, ["apply", "prod.yaml", ...prod]), /in the same one/);
});

test("a first run keeps a hotfix, and no run prunes what no file has had", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "pool=60", "maintenance=true", "a,b=1", "--reason=Incident");
  assert.match(await refusalOf(etcd, applying("pool: 5")), /pool was added .*"Incident"/);
  await outputOf(etcd, ...applying("pool: 60"));
  assert.match(
    await refusalOf(etcd, applying("pool: 5", "--prune")),
    /run once with --overwrite '"a,b",maintenance'\n/,
  );
  await outputOf(etcd, ...applying("pool: 5", "--prune", '--overwrite="a,b",maintenance'));
});

for (const kind of kinds) {
  test(`a leaked password does not come back, and the file can own it again (${kind})`, async (t) => {
    const { root, run, passes } = await teamOn(t, kind);
    const flags = ["--secret=db/password", "--overwrite=db/password"];
    const file = (password: string) => applying(`db: { password: ${password} }`, ...flags);
    for (const password of ["first", "leaked"]) await passes("rel", ...file(password));
    await passes("ann", "set", ...prod, "db/password=rotated", "--reason=A leak");
    for (const password of ["leaked", "next"]) {
      const { status, err } = await run("rel", ...file(password));
      assert.equal(status, 1);
      assert.match(err, /does not own\. It was changed by ann .*"A leak"[^]*quorate set/);
      assert.doesNotMatch(err, /run once with|leaked|rotated/);
    }
    for (const password of ["rotated", "next"]) await passes("rel", ...file(password));
    assert.equal((await root.get("secrets/shop/prod/db/password"))?.text, "next");
    const record = await root.get("_quorate/decisions/shop/prod/~applied");
    assert.match(record!.text, /\[\["db\/password","@\d+"\]\]/);
  });
}

test("requests change a secret of an environment that has no prefix for them", async (t) => {
  const etcd = await serverWith(t, {
    "_quorate/applications/shop/definition":
      '{"version":1,"environments":[{"name":"prod","prefixes":["p/"]}]}',
  });
  const file = (licence: string) =>
    applying(`licence: ${licence}`, schemaFlag(9), "--overwrite=licence", "--reason=r");
  for (const licence of ["a", "b", "c"]) {
    const out = await outputOf(etcd, ...file(licence), "--request", "--json");
    const opened = JSON.parse(out) as { request: string; requestRevision: number };
    const revision = `--revision=${opened.requestRevision}`;
    await outputOf(etcd, "request", "approve", opened.request, revision);
  }
  assert.match(await refusalOf(etcd, file("a")), /would bring back the value that it had/);
  await etcd.put("p/licence", "rotated");
  assert.match((await quorate(etcd, ...file("c"))).err, /does not own/);
});

const secretsFile = (yaml: string, ...flags: string[]): string[] =>
  applyingFile("secrets.yaml", yaml, "--only-secrets", "--overwrite=*", ...flags);

test("a file of secrets shows no value, and is checked against a schema that it does not publish", async (t) => {
  const etcd = await shopOn(t);
  const schemaWith = (...names: string[]): string => {
    const properties = Object.fromEntries(names.map((name) => [name, {}]));
    return `--schema=${fileOf("s.json", JSON.stringify({ properties, additionalProperties: false }))}`;
  };
  await outputOf(etcd, ...applying("pool: 5", schemaWith("pool")));
  const published = await etcd.get(schemaKey);
  const yaml = "pager: hush\nhosts: [hush]";
  assert.match(await refusalOf(etcd, secretsFile(yaml)), /not a known setting/);
  for (const flags of [["--dry-run"], [], ["--check"]]) {
    const schema = schemaWith("pool", "pager", "hosts");
    const { status, out, err } = await quorate(etcd, ...secretsFile(yaml, schema, ...flags));
    assert.equal(status, 0, err);
    assert.doesNotMatch(out + err, /hush|is not in the files/);
  }
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "5" });
  assert.deepEqual(Object.keys(await keysBelow(etcd, "secrets/shop/prod/")), ["hosts", "pager"]);
  assert.equal((await etcd.get(schemaKey))?.modRevision, published!.modRevision);
});

test("a setting that moves to a file of secrets keeps its hotfix", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, ...applying("pool: 5\nlicence: leaked"));
  await outputOf(etcd, "set", ...prod, "licence=hotfix");
  const err = await refusalOf(etcd, secretsFile("licence: leaked", "--overwrite=licence"));
  assert.match(err, /does not own\. It was changed/);
  for (const licence of ["hotfix", "next"])
    await outputOf(etcd, ...secretsFile(`licence: ${licence}`));
});

test("a deleted secret stays deleted, also after a run of another piped file", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/pool": "5" });
  await outputOf(etcd, ...secretsFile("a: 1\nb: 1"));
  await etcd.delete("secrets/shop/prod/b");
  assert.match(await refusalOf(etcd, secretsFile("a: 1\nb: 1")), /remove it from the file/);
  await outputOf(etcd, ...secretsFile("a: 1"));
  await outputOf(etcd, ...applyingFile("secrets.yaml", "pool: 5", "--prune"));
  await outputOf(etcd, ...secretsFile('a: 1\nb: ""'));
  assert.match(await refusalOf(etcd, secretsFile("b: 1")), /remove it from the file/);
  await outputOf(etcd, "set", ...prod, "--secret=b", "b=2");
  await outputOf(etcd, ...secretsFile("a: 1\nb: 2"));
});

test("a file does not bring back a deleted secret that no file has had", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/pool": "5" });
  await outputOf(etcd, "set", ...prod, "--secret=b", "b=old");
  await outputOf(etcd, "set", ...prod, "--delete=b");
  const importing = ["import", fileOf("old.yaml", "b: old"), "--prefix=shop/prod/"];
  for (const command of [secretsFile("b: old"), applying("b: old"), importing])
    assert.match(await refusalOf(etcd, command), /secret, which the file would bring back/);
  await outputOf(etcd, ...importing, "--overwrite=b");
  await outputOf(etcd, ...secretsFile("b: old\nc: new"));
  assert.deepEqual(await keysBelow(etcd, "secrets/shop/prod/"), { b: "old", c: "new" });
});

for (const kind of kinds) {
  test(`the revert of a commit does not bring a replaced secret back (${kind})`, async (t) => {
    const { run, passes } = await teamOn(t, kind);
    const file = (pw: string, flag = true) => secretsFile(`pw: ${pw}\nother: second\non: ${flag}`);
    await passes("rel", ...file("leaked"));
    await passes("ann", "set", ...prod, "--delete=pw");
    await passes("ann", "set", ...prod, "pw=first");
    for (const pw of ["first", "second"]) await passes("rel", ...file(pw));
    for (const pw of ["leaked", "first"]) {
      const { status, err } = await run("rel", ...file(pw));
      assert.equal(status, 1);
      assert.match(err, /pw is a secret, .* that it had in revision \d+[^]*quorate set/);
    }
    await passes("ann", "set", ...prod, "pw=first");
    for (const flag of [true, false, true]) await passes("rel", ...file("first", flag));
  });
}

test("an earlier value of a secret is known in any spelling, and at any place in a list", async (t) => {
  const etcd = await shopOn(t);
  const file = (...lines: string[]): string[] => secretsFile(lines.join("\n"));
  await outputOf(etcd, ...file("db: { pw: leaked }", "keys[0]: revoked", "keys[1]: good"));
  await outputOf(etcd, ...file("db.pw: new", "keys[0]: good"));
  await outputOf(etcd, ...file("db: { pw: new }", "keys[0]: next", "keys[1]: good"));
  const reverted = file("db.pw: leaked", "keys[0]: next", "keys[1]: good", "keys[2]: revoked");
  const named = (await refusalOf(etcd, reverted)).match(/[^/]+(?= is a secret, .* it had in)/g);
  assert.deepEqual(named?.sort(), ["db.pw", "keys[2]"]);
});

test("a secret does not get a value that it had as a setting, except when it moves", async (t) => {
  const etcd = await shopOn(t);
  for (const name of ["dsn", "licence", "pool"]) await etcd.put(`shop/prod/${name}`, "exposed");
  await etcd.delete("shop/prod/licence");
  await outputOf(etcd, ...secretsFile("dsn: exposed\nlicence: exposed"));
  await etcd.put("shop/prod/url", "exposed");
  await outputOf(etcd, "set", ...prod, "url=new", "--secret=url");
  const file = (url: string) => secretsFile(`dsn: exposed\nlicence: exposed\nurl: ${url}`);
  await outputOf(etcd, ...file("new"));
  assert.match(await refusalOf(etcd, file("exposed")), /url is a secret, .* it had in revision/);
  await outputOf(etcd, ...file("newer"));
  await etcd.put("shop/prod/url", "exposed");
  assert.match(await refusalOf(etcd, file("exposed")), /url is a secret, .* it had in revision/);
});

test("a brace in a comment, or an export without keys, does not say that a file has no settings", async (t) => {
  const etcd = await shopOn(t);
  for (const [name, text] of Object.entries({ "a.properties": "! a=${A}", "a.yaml": '{"kvs":[]}' }))
    assert.match(await refusalOf(etcd, applyingFile(name, text, "--prune")), /is empty/);
});

test("the names to overwrite may have spaces after their commas", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/a": "1", "shop/prod/c d": "1" });
  await outputOf(etcd, ...applying("a: 2\nc d: 2", "--overwrite=a, c d"));
});
