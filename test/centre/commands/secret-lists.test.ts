// An environment lists the names of its secrets, so every role and every command agrees about them.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Etcd } from "../../../src/client/index.ts";
import { kinds } from "../../client/servers.ts";
import { outputOf, quorate, refusalOf } from "../../support/quorate.ts";
import { applyingFile, revisionOf, teamOn } from "./applying.ts";
import { applying, fileOf, keysBelow, serverWith } from "./pipeline.ts";

const prod = ["--app=shop", "--env=prod"];
const secrets = "secrets/shop/prod/";
const listKey = "_quorate/applications/shop/environments/prod/secrets";

const listOf = async (etcd: Etcd): Promise<string[]> =>
  (JSON.parse((await etcd.get(listKey))?.text ?? "{}") as { names?: string[] }).names ?? [];

async function shopOn(t: Parameters<typeof serverWith>[0], ...flags: string[]): Promise<Etcd> {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=staging,prod", "--yes", ...flags);
  await outputOf(etcd, "set", ...prod, "pool=5");
  return etcd;
}

for (const kind of kinds) {
  test(`a developer gets the releaser's verdict and mask (${kind})`, async (t) => {
    const { root, run, passes } = await teamOn(t, kind);
    await passes("rel", "set", ...prod, "licence=hush-1", "pool=5");
    await passes("rel", "set", ...prod, "licence=hush-2", "--secret=licence");
    const [list, secret] = await Promise.all([root.get(listKey), root.get(`${secrets}licence`)]);
    assert.equal(list?.text, '{"version":1,"names":["licence"]}');
    assert.equal(list.modRevision, secret?.modRevision);
    for (const user of ["dev", "rel"]) {
      const asked = await run(user, "set", ...prod, "licence=hush-3", "--request", "--reason=r");
      assert.equal(asked.status, 1);
      assert.match(asked.err, /licence is a secret/);
      const { out } = await passes(user, "history", ...prod);
      assert.match(out, /shop\/prod\/licence {2}••/);
      assert.equal(out.includes(secrets), user === "rel");
      assert.doesNotMatch(out + asked.out + (await passes(user, "show", ...prod)).out, /hush/);
    }
  });

  test(`releasers who add secrets at once lose no name, and none is refused (${kind})`, async (t) => {
    const { root, passes } = await teamOn(t, kind);
    const names = ["a", "b", "c", "d", "e", "f"];
    await Promise.all(
      names.map((name, at) =>
        passes(at % 2 ? "rel" : "ann", "set", ...prod, `${name}=hush`, `--secret=${name}`),
      ),
    );
    assert.deepEqual(await listOf(root), names);
  });
}

test("a secret of etcdctl is listed by the next change, or by update-roles, and the doctor names it until then", async (t) => {
  const { root, run, admin, passes } = await teamOn(t, "quorate");
  await root.put(`${secrets}a[0]`, "hush");
  await passes("rel", "set", ...prod, "pool=5");
  assert.deepEqual(await listOf(root), ["a"]);
  await root.put(`${secrets}b`, "hush");
  assert.match((await run("root", "doctor")).out, /not listed.*: secrets\/shop\/prod\/b\n/);
  await admin("app", "update-roles", "--yes");
  assert.deepEqual(await listOf(root), ["a", "b"]);
  assert.doesNotMatch((await run("root", "doctor")).out, /not listed/);
  assert.equal(await admin("app", "update-roles", "--yes"), "");
});

test("a user who may write the secrets but not their list still stores one", async (t) => {
  const { root, passes } = await teamOn(t, "quorate");
  await root.auth.addRole("vault");
  await root.auth.allow("vault", "readwrite", { prefix: secrets });
  await root.auth.grantRole("dev", "vault");
  await passes("dev", "set", ...prod, "a=hush", "--secret=a");
  assert.deepEqual([await keysBelow(root, secrets), await listOf(root)], [{ a: "hush" }, []]);
});

test("only the exact --not-secret takes a name off the list, and only after its secret was deleted", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "a=1", "--secret=a");
  await refusalOf(etcd, "set", ...prod, "a=2", "--not-secret=a");
  await outputOf(etcd, "set", ...prod, "--delete=a");
  await outputOf(etcd, "set", ...prod, "a=3", "--not-secret=*");
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "5" });
  await outputOf(etcd, "undo", await revisionOf(etcd));
  assert.deepEqual([await keysBelow(etcd, secrets), await listOf(etcd)], [{}, ["a"]]);
  await outputOf(etcd, "set", ...prod, "a=4", "--not-secret=a");
  assert.deepEqual([(await etcd.get("shop/prod/a"))?.text, await listOf(etcd)], ["4", []]);
});

test("the list outlasts an undo, a revert and its application", async (t) => {
  const etcd = await shopOn(t);
  const start = await revisionOf(etcd);
  await outputOf(etcd, "import", fileOf("a.yaml", "a: hush"), "--prefix=shop/prod/", "--secret=a");
  await outputOf(etcd, "undo", await revisionOf(etcd));
  await outputOf(etcd, "revert", "_quorate/", "--prefix", `--to=${start}`);
  await outputOf(etcd, "app", "delete", "shop", "--yes");
  assert.deepEqual(await listOf(etcd), ["a"]);
});

test("a damaged list hides every value, and is left as it is", async (t) => {
  const etcd = await shopOn(t);
  await etcd.put(listKey, '{"version":2}');
  assert.match(await outputOf(etcd, "show", ...prod), /pool {2}••/);
  assert.match(await refusalOf(etcd, "set", ...prod, "level=x"), /list of secrets .* is damaged/);
  await outputOf(etcd, "set", ...prod, "a=hush", "--secret=a");
  assert.equal((await etcd.get(listKey))?.text, '{"version":2}');
});

test("going back never separates a setting from the secret that changed with it", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(
    etcd,
    "set",
    ...prod,
    "db/user=app1",
    "db/password=hush-1",
    "--secret=db/password",
  );
  const first = await revisionOf(etcd);
  await outputOf(etcd, "set", ...prod, "db/user=app2", "db/password=hush-2");
  const second = await revisionOf(etcd);
  for (const words of [
    ["undo", second, "shop/prod/"],
    ["undo", second, secrets],
    ["revert", "shop/prod/", "--prefix", `--to=${first}`],
    ["revert", ...prod, `--to=${first}`],
  ]) {
    assert.match(await refusalOf(etcd, ...words), /would separate[^]*--partial/);
    await outputOf(etcd, ...words, "--partial", "--dry-run");
  }
  assert.match(
    await refusalOf(etcd, "undo", second, "--app=shop", "--env=staging"),
    /nothing to undo/,
  );
  await outputOf(etcd, "undo", second, ...prod);
  assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), {
    pool: 5,
    db: { user: "app1", password: "hush-1" },
  });
});

test("a revert or an undelete of an environment leaves its secrets alone", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "a=leaked", "--secret=a");
  const start = await revisionOf(etcd);
  await outputOf(etcd, "set", ...prod, "a=rotated");
  await outputOf(etcd, "set", ...prod, "pool=6");
  await outputOf(etcd, "revert", ...prod, `--to=${start}`);
  await etcd.delete("shop/prod/pool");
  await outputOf(etcd, "undelete", ...prod);
  assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), { pool: 5, a: "rotated" });
  assert.equal((await quorate(etcd, "revert", "shop/prod/", ...prod, `--to=${start}`)).status, 128);
  assert.equal((await quorate(etcd, "history", "--app=shop")).status, 128);
});

/** An environment as 0.9.0 has stored it, without a prefix for secrets. */
const oldShop = {
  "_quorate/applications/shop/definition":
    '{"version":1,"environments":[{"name":"dev","prefixes":["dev/"]},{"name":"prod","prefixes":["all/","prod/"],"optional":["all/"]}]}',
  "_quorate/applications/shop/schema":
    '{"properties":{"licence":{"writeOnly":true},"partners":{"writeOnly":true}}}',
};

test("a revert or an undelete of an environment leaves the secrets among its settings alone", async (t) => {
  const etcd = await serverWith(t, oldShop);
  await outputOf(etcd, "set", ...prod, "pool=1", "licence=leaked");
  const start = await revisionOf(etcd);
  await outputOf(etcd, "set", ...prod, "licence=rotated");
  await outputOf(etcd, "set", ...prod, "pool=2");
  await outputOf(etcd, "revert", ...prod, `--to=${start}`);
  assert.deepEqual(await keysBelow(etcd, "prod/"), { pool: "1", licence: "rotated" });
  await outputOf(etcd, "set", ...prod, "pool=3", "licence=third");
  const both = await revisionOf(etcd);
  const refusal = await refusalOf(etcd, "revert", ...prod, `--to=${start}`);
  assert.match(refusal, new RegExp(`quorate undo ${both} --app=shop --env=prod`));
  await outputOf(etcd, "undo", both, ...prod);
  await etcd.delete("prod/licence");
  await refusalOf(etcd, "undelete", ...prod);
  assert.deepEqual(await keysBelow(etcd, "prod/"), { pool: "1" });
  await outputOf(etcd, "revert", "prod/", "--prefix", `--to=${start}`);
  assert.equal((await etcd.get("prod/licence"))?.text, "leaked");
});

test("a file hides no inherited secret, and shortens no list of secrets among the settings", async (t) => {
  const list = { "prod/partners[0]": "a", "prod/partners[1]": "b" };
  const etcd = await serverWith(t, { ...oldShop, ...list, "all/licence": "hush" });
  const importing = (line: string): string[] => [
    "import",
    fileOf("a.properties", line),
    "--prefix=prod/",
  ];
  await outputOf(etcd, ...importing("licence="));
  await outputOf(etcd, ...applying('licence: ""', ...prod));
  for (const line of ["licence=", "licence=changeme", "partners[2]=changeme"])
    await outputOf(etcd, ...importing(line), "--if-absent");
  assert.match(await refusalOf(etcd, "set", ...prod, "licence="), /would become empty/);
  assert.match(await refusalOf(etcd, ...importing("licence=changeme")), /is a stored secret/);
  assert.match(await refusalOf(etcd, ...importing("partners[0]=a")), /would shorten/);
  assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), {
    licence: "hush",
    "partners[0]": "a",
    "partners[1]": "b",
  });
  await outputOf(etcd, ...importing("partners[0]=a"), "--overwrite=partners");
  assert.deepEqual(await keysBelow(etcd, "prod/"), { "partners[0]": "a" });
});

test("a deleted environment does not come back without the secret among its settings", async (t) => {
  const etcd = await serverWith(t, oldShop);
  await outputOf(etcd, "set", ...prod, "pool=1", "licence=hush");
  const start = await revisionOf(etcd);
  await etcd.delete({ prefix: "prod/" });
  for (const words of [["undelete"], ["revert", `--to=${start}`]])
    assert.match(await refusalOf(etcd, ...words, ...prod), /prod\/licence[^]*give their prefix/);
  await outputOf(etcd, "undelete", "prod/", "--prefix");
  assert.deepEqual(await keysBelow(etcd, "prod/"), { pool: "1", licence: "hush" });
});

test("a list with a secret in its items is not promoted or reverted in part", async (t) => {
  const users = { type: "array", items: { properties: { pw: { writeOnly: true } } } };
  const kept = {
    "users[0]/name": "a",
    "users[0]/pw": "A",
    "api_tokens[0]": "x",
    "api_tokens[1]": "y",
  };
  const given = { "users[0]/name": "b", "users[0]/pw": "B", "api_tokens[0]": "x", pool: "5" };
  const etcd = await serverWith(t, {
    ...oldShop,
    "_quorate/applications/shop/schema": JSON.stringify({ properties: { users } }),
  });
  for (const [name, value] of Object.entries(kept)) await etcd.put(`prod/${name}`, value);
  for (const [name, value] of Object.entries(given)) await etcd.put(`dev/${name}`, value);
  await outputOf(etcd, "promote", "--app=shop", "dev", "prod", "--all");
  assert.deepEqual(await keysBelow(etcd, "prod/"), { ...kept, pool: "5" });
  const start = await revisionOf(etcd);
  await etcd.put("prod/users[0]/name", "c");
  await outputOf(etcd, "revert", ...prod, `--to=${start}`);
  assert.equal((await etcd.get("prod/users[0]/name"))?.text, "c");
});

test("--not-secret replaces no stored secret", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "a=hush", "--secret=a");
  await outputOf(etcd, "set", "--app=shop", "--env=staging", "a=open", "--not-secret=a");
  for (const words of [
    ["set", ...prod, "a=open"],
    ["promote", "--app=shop", "staging", "prod", "a"],
  ])
    assert.match(await refusalOf(etcd, ...words, "--not-secret=a"), /delete it first/);
  await outputOf(etcd, "set", ...prod, "--delete=a");
  await outputOf(etcd, "set", ...prod, "a=open", "--not-secret=a");
  assert.equal((await etcd.get("shop/prod/a"))?.text, "open");
});

test("two applications with one prefix for secrets need one answer, and a damaged one is not missed", async (t) => {
  const definitionOf = (app: string): string =>
    `{"version":1,"environments":[{"name":"prod","prefixes":["all/","${app}/"],"secrets":"secrets/both/"}]}`;
  const etcd = await serverWith(t, {
    "_quorate/applications/a/definition": definitionOf("a"),
    "_quorate/applications/b/definition": definitionOf("b"),
    "all/pool": "5",
    "secrets/both/pin": "hush",
  });
  const importing = ["import", fileOf("b.yaml", "pin: other"), "--prefix=b/"];
  assert.match(await refusalOf(etcd, ...importing), /because of the problem above/);
  await outputOf(etcd, ...importing, "--overwrite=b/pin");
  await etcd.put("_quorate/applications/b/definition", "{");
  const { err } = await quorate(etcd, "import", fileOf("all.yaml", "pool: 6"), "--prefix=all/");
  assert.match(err, /definition of b is invalid/);
});

test("a promotion shortens a list of secrets only if it names the item", async (t) => {
  const etcd = await shopOn(t);
  const list = ["partners[0]=a", "--secret=partners*"];
  await outputOf(etcd, "set", ...prod, ...list, "partners[1]=b");
  await outputOf(etcd, "set", "--app=shop", "--env=staging", ...list, "pool=6");
  const promotion = ["promote", "--app=shop", "staging", "prod"];
  await outputOf(etcd, ...promotion, "--all");
  assert.deepEqual(await keysBelow(etcd, secrets), { "partners[0]": "a", "partners[1]": "b" });
  await outputOf(etcd, ...promotion, "partners[1]", "--delete");
  assert.deepEqual(await keysBelow(etcd, secrets), { "partners[0]": "a" });
});

test("the import of an export adds to a list of secrets, and takes no name off", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "a=hush", "--secret=a");
  const exported = fileOf("all.ndjson", await outputOf(etcd, "export", ""));
  await outputOf(etcd, "set", ...prod, "b=hush", "--secret=b");
  await outputOf(etcd, "import", exported);
  assert.deepEqual(await listOf(etcd), ["a", "b"]);
  await etcd.put(listKey, '{"version":1,"names":["b"]}');
  await outputOf(etcd, "import", exported);
  assert.deepEqual(await listOf(etcd), ["a", "b"]);
});

test("a developer's comparison does not call a listed secret missing", async (t) => {
  const { run, admin } = await teamOn(t, "quorate");
  await admin("set", "--app=shop", "--env=staging", "pool=5", "licence=trial");
  await admin("set", ...prod, "pool=6", "licence=hush", "--secret=licence");
  const { out } = await run("dev", "diff", "--app=shop", "staging", "prod");
  assert.match(out, /pool/);
  assert.doesNotMatch(out, /licence/);
});

test("a restore leaves out a setting that has become a secret, and keeps the secret", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "set", ...prod, "licence=hush");
  const start = await revisionOf(etcd);
  await outputOf(etcd, "app", "move-secrets", "shop", "--secret=licence", "--yes");
  const move = await revisionOf(etcd);
  assert.deepEqual(await listOf(etcd), ["licence"]);
  assert.match(await refusalOf(etcd, "undo", move), /has become a secret/);
  for (const prefix of ["shop/prod/", ""]) {
    await outputOf(etcd, "set", ...prod, "pool=6");
    await outputOf(etcd, "revert", prefix, "--prefix", `--to=${start}`);
    assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { pool: "5" });
    assert.deepEqual(await keysBelow(etcd, secrets), { licence: "hush" });
  }
});

test("an undo of the move that gave an environment its prefix for secrets loses none", async (t) => {
  const etcd = await serverWith(t, { "prod/licence": "hush", "prod/pool": "5" });
  await outputOf(etcd, "app", "create", "shop", "--env=prod", "--prefixes=prod/", "--yes");
  await outputOf(etcd, "app", "move-secrets", "shop", "--secret=licence", "--yes");
  await outputOf(etcd, "undo", await revisionOf(etcd));
  assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), {
    licence: "hush",
    pool: 5,
  });
});

test("an approval does not ask what the requester has answered", async (t) => {
  const { root, release } = await teamOn(t, "quorate");
  await release("set", ...prod, "password_file=/run/pw", "--not-secret=password_file");
  assert.equal((await root.get("shop/prod/password_file"))?.text, "/run/pw");
});

test("the name of an application makes none of its settings look secret", async (t) => {
  const etcd = await serverWith(t, {});
  const place = ["--app=api-keys", "--env=prod"];
  await outputOf(etcd, "app", "create", "api-keys", "--env=prod", "--yes");
  await outputOf(etcd, "set", ...place, "pool=5", "colour=red");
  assert.equal((await quorate(etcd, ...applying("pool: 5", ...place, "--check"))).status, 1);
  for (let run = 0; run < 2; run++)
    await outputOf(etcd, ...applying("pool: 5", ...place, "--prune", "--overwrite=colour"));
  assert.deepEqual(await keysBelow(etcd, "api-keys/prod/"), { pool: "5" });
});

test("removing a mark needs an override, and widening one does not", async (t) => {
  const etcd = await shopOn(t, "--differ=db/host");
  const edit = (marks: string): string[] => ["app", "edit", "shop", `--differ=${marks}`, "--yes"];
  assert.match(
    await refusalOf(etcd, ...edit("mail/host")),
    /db\/host would no longer differ on purpose/,
  );
  await outputOf(etcd, ...edit("db,mail/host"));
  await outputOf(etcd, ...edit("mail/host"), "--override-check");
});

test("no hint advises excluding a whole file, or a flag that apply lacks", async (t) => {
  const etcd = await shopOn(t, "--files=app.conf", "--format=env");
  const file = (text: string): string[] => [
    "apply",
    `app.conf=${fileOf("app.conf", text)}`,
    ...prod,
  ];
  await outputOf(etcd, ...file("password hush"), "--secret=app.conf");
  const conflict = await refusalOf(etcd, ...file("password changeme"));
  assert.match(conflict, /--overwrite NAME/);
  assert.doesNotMatch(conflict, /--exclude/);
  const expanding = await refusalOf(etcd, ...applyingFile("a.yaml", "from: a$b"));
  assert.match(expanding, /quorate app edit --definition.*quorate render --refuse-expansion=false/);
});

test("a whole file stays open if its password is a secret in a file of its own", async (t) => {
  const etcd = await shopOn(t, "--files=prometheus.yml");
  const text = "scrape_configs:\n  - basic_auth: { password_file: /etc/node-password }\n";
  const file = `prometheus.yml=${fileOf("prometheus.yml", text)}`;
  await outputOf(etcd, "apply", file, ...prod, "--not-secret=prometheus.yml");
  await outputOf(etcd, "set", ...prod, "node-password=hush", "--secret=node-password");
  const rendered = (key: string): Promise<string> =>
    outputOf(etcd, "render", ...prod, "--format=raw", key);
  assert.deepEqual(
    [await rendered("prometheus.yml"), await rendered("node-password")],
    [text, "hush"],
  );
  assert.deepEqual(await listOf(etcd), ["node-password"]);
});
