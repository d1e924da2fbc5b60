// quorate app, on Go's etcd and on Quorate.
import assert from "node:assert/strict";
import { test } from "node:test";
import { z } from "zod";
import { type Etcd, isPermissionDenied } from "../../../src/client/index.ts";
import { kinds } from "../../client/servers.ts";
import { fileOf } from "./pipeline.ts";
import { type Cluster, startCluster } from "./shop.ts";

const definitionKey = "_quorate/applications/shop/definition";

const mayRead = (etcd: Etcd, key: string): Promise<boolean> =>
  etcd.get(key).then(
    () => true,
    (error: unknown) => (isPermissionDenied(error) ? false : Promise.reject(error as Error)),
  );

async function putAll(etcd: Etcd, keys: Record<string, string>): Promise<void> {
  for (const [key, value] of Object.entries(keys)) await etcd.put(key, value);
}

async function refusalOf(cluster: Cluster, user: string, ...words: string[]): Promise<string> {
  const { status, out, err } = await cluster.run(user, ...words);
  assert.notEqual(status, 0, out + err);
  return err;
}

const grant = (environment: string, role: string, user: string): string[] => [
  "app",
  "grant",
  "shop",
  `--env=${environment}`,
  `--as=${role}`,
  user,
];

for (const kind of kinds) {
  test(`an application is created once, reordered, and deleted without its settings (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, ["web"]);
    const { root, admin } = cluster;
    await admin("app", "create", "shop", "--env=staging,prod");
    assert.equal(await admin("app", "create", "shop", "--env=staging,prod"), "");
    assert.match(await refusalOf(cluster, "root", "app", "create", "shop", "--env=qa"), /exists/);
    await admin(...grant("prod", "machine", "web"), "--yes");
    await root.put("shop/prod/pool", "10");

    const edit = ["app", "edit", "shop", "--env=dev,staging,prod"];
    assert.match(await refusalOf(cluster, "root", ...edit), /pass --yes/);
    await admin(...edit, "--yes");
    assert.equal(
      await admin("app", "list"),
      ["dev", "staging", "prod"]
        .map((name) => `shop  ${name}  shop/shared/ shop/${name}/ secrets/shop/${name}/\n`)
        .join(""),
    );

    assert.match(
      await admin("app", "delete", "shop", "--yes"),
      /- shop\/prod\/machine: read shop\/prod\//,
    );
    assert.equal(await admin("app", "list"), "");
    assert.equal((await root.get("shop/prod/pool"))?.text, "10");
    assert.deepEqual(await root.auth.permissionsOf("shop/prod/machine"), []);
  });

  test(`a role changes only when root confirms the difference (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, ["ann", "bob"]);
    const { root, admin } = cluster;
    const ann = cluster.clientOf("ann");
    await admin("app", "create", "shop", "--env=prod");
    await admin("app", "create", "bank", "--env=prod");
    const granting = grant("prod", "developer", "ann");
    assert.match(
      await admin(...granting, "--dry-run"),
      /\+ shop\/prod\/developer: read shop\/prod\//,
    );
    assert.match(await refusalOf(cluster, "root", ...granting), /pass --yes/);
    assert.match(await refusalOf(cluster, "ann", ...granting, "--yes"), /only root/);
    assert.equal(await mayRead(ann, "shop/prod/a"), false);
    await admin(...granting, "--yes");
    assert.equal(await mayRead(ann, "shop/prod/a"), true);
    assert.equal(await admin(...granting, "--yes"), "");

    const redirect = (prefix: string) =>
      root.put(
        definitionKey,
        JSON.stringify({ version: 1, environments: [{ name: "prod", prefixes: [prefix] }] }),
      );
    await redirect("secrets/bank/");
    assert.match(
      await refusalOf(cluster, "root", ...grant("prod", "developer", "bob"), "--yes"),
      /overlaps the secrets of bank\/prod/,
    );
    await redirect("bank/prod/");
    assert.equal(await mayRead(ann, "bank/prod/a"), false);
    assert.match(
      (await cluster.run("root", "app", "access", "shop")).err,
      /differ.*shop\/prod\/developer/,
    );
    const examined = await cluster.run("root", "doctor");
    assert.match(examined.out, /warning: these roles differ .*: shop\/prod\/developer/);
    const steps = await admin("app", "update-roles", "shop", "--dry-run");
    assert.match(
      steps,
      /\+ shop\/prod\/developer: read bank\/prod\/ \(the settings of bank\/prod, shop\/prod\)/,
    );
    assert.match(steps, /- shop\/prod\/developer: read shop\/prod\//);

    await root.put(definitionKey, "{");
    assert.match(await refusalOf(cluster, "root", "app", "update-roles", "--yes"), /is invalid/);
    assert.deepEqual(await root.auth.rolesOf("ann"), ["shop/prod/developer"]);
  });

  test(`access is shown and taken away, also next to roles that were made by hand (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, ["ann"]);
    const { root, admin } = cluster;
    await admin("app", "create", "shop", "--env=prod");
    await admin(...grant("prod", "releaser", "ann"), "--yes");
    await root.auth.addRole("old");
    await root.auth.allow("old", "read", "secrets/shop/prod/db/password");
    await root.auth.grantRole("ann", "old");
    const revoked = await cluster.run(
      "root",
      ...grant("prod", "releaser", "ann").with(1, "revoke"),
      "--yes",
    );
    assert.equal(revoked.out, "- user ann loses shop/prod/releaser\n");
    assert.equal(revoked.err, "note: ann may still read secrets/shop/prod/, through old\n");
    assert.match(
      await admin("app", "access", "shop"),
      /secrets\/shop\/prod\/\n {4}read: {2}ann \(old; only some keys\), root \(root\)\n {4}write: root \(root\)\n/,
    );
  });

  test(`no secret gets among the settings unasked (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, []);
    const { root, admin } = cluster;
    await admin("app", "create", "shop", "--env=staging,prod");
    await putAll(root, {
      "secrets/shop/staging/pay/live": "staging's",
      "shop/prod/merchant": "old",
      "_quorate/applications/shop/schema": '{"properties":{"licence":{"writeOnly":true}}}',
    });
    let files = 0;
    const file = (yaml: string) => fileOf(`${files++}/prod.yaml`, yaml);
    const apply = (yaml: string) => ["apply", file(yaml), "--app=shop", "--env=prod"];
    const share = (yaml: string) => ["import", file(yaml), "--prefix=shop/shared/"];
    const refusals: [string[], RegExp][] = [
      [[...apply("a: { b: x }"), "--secret=shop/prod/a/b"], /matches no setting/],
      [[...apply("a: { b: x }"), "--secret=b"], /matches no setting/],
      [[...apply("merchant: x"), "--secret=prod/merchant"], /matches no setting/],
      [[...apply("a: { b: x }"), "--secret=shop/prod/a/*"], /matches no setting/],
      [[...apply("a: { b: x }"), "--secret=a.*"], /matches no setting/],
      [apply("pay: { live: x }"), /it is one in another environment/],
      [["promote", "secrets/shop/staging/", "shop/shared/", "pay/live"], /is a secret, but/],
      [share("licence: x"), /developers can read shop\/shared\//],
      [[...share("a: x"), "--secret=a"], /developers can read/],
      [share("password: x"), /may be a secret/],
      [share("pay: { live: x }"), /is a secret, but developers can read/],
    ];
    for (const [words, refusal] of refusals)
      assert.match(await refusalOf(cluster, "root", ...words), refusal);
    assert.equal(await root.count({ prefix: "shop/" }), 1);
    const checked = await cluster.run("root", ...apply("pay: { live: hunter2 }"), "--check");
    assert.doesNotMatch(checked.out, /hunter2/);

    await admin(...apply("pay: { live: x }"), "--secret=pay/live");
    assert.equal((await root.get("secrets/shop/prod/pay/live"))?.text, "x");
    await admin(...apply("bank: { account: x }"), "--secret=bank/*");
    assert.equal((await root.get("secrets/shop/prod/bank/account"))?.text, "x");
    await admin(...share("saltRounds: 10"), "--not-secret=*");
    await admin(...share("saltRounds: 12"));

    await admin(...share("password: changeme"), "--not-secret=*");
    assert.match(await refusalOf(cluster, "root", ...apply("password: x")), /may be a secret/);
    await admin(...apply("password: x"), "--secret=*");
    assert.equal((await root.get("secrets/shop/prod/password"))?.text, "x");
    await admin(...apply("saltRounds: 14"), "--not-secret=*");
    await admin(...apply("saltRounds: 16"));
  });

  test(`an environment that another inherits can have secrets (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, []);
    const { root, admin } = cluster;
    const environments = [
      { name: "prod", prefixes: ["prod/"], secrets: "secrets/prod/" },
      { name: "eu", prefixes: ["prod/", "eu/"], secrets: "secrets/eu/" },
    ];
    await putAll(root, { "prod/account": "1", "eu/a": "1" });
    await root.put(definitionKey, JSON.stringify({ version: 1, environments }));
    const apply = (yaml: string) => ["apply", fileOf("own.yaml", yaml), "--app=shop", "--env=prod"];
    assert.match(await refusalOf(cluster, "root", ...apply("password: x")), /the problem above/);
    await admin(...apply("password: x"), "--secret=password");
    await admin(...apply("password: new"), "--overwrite=password");
    assert.equal((await root.get("secrets/prod/password"))?.text, "new");
    await refusalOf(cluster, "root", ...apply("account: 2"), "--secret=account");
    assert.equal((await root.get("prod/account"))?.text, "1");
  });

  test(`secrets move in one revision, and machines get the same settings (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, ["ann", "web", "old"]);
    const { root, admin } = cluster;
    await putAll(root, {
      "common/licence": "shared-licence",
      "staging/db/password": "stagepw",
      "staging/saltRounds": "10",
      "prod/db/password": "123456",
      "prod/db/password~string/": "",
      "prod/saltRounds": "12",
      "_quorate/applications/shop/schema": '{"properties":{"licence":{"writeOnly":true}}}',
    });
    const definition = (name: string) => ({ name, prefixes: ["common/", `${name}/`] });
    await root.put(
      definitionKey,
      JSON.stringify({ version: 1, environments: ["staging", "prod"].map(definition) }),
    );
    await admin(...grant("prod", "machine", "web"), "--yes");
    const granted = await cluster.run("root", ...grant("prod", "developer", "ann"), "--yes");
    assert.match(granted.err, /a developer can read .*prod\/db\/password.*move-secrets/);
    const before = await admin("render", "common/", "prod/", "--format=json");

    const move = ["app", "move-secrets", "shop", "--yes"];
    assert.match(
      await refusalOf(cluster, "root", ...move),
      /look like secrets: db\/password, saltRounds/,
    );
    move.push("--secret=db/password", "--not-secret=*");
    await root.auth.addRole("old");
    for (const prefix of ["common/", "prod/"]) await root.auth.allow("old", "read", { prefix });
    await root.auth.grantRole("old", "old");
    assert.match(await refusalOf(cluster, "root", ...move), /log in as old could not read/);
    await root.auth.allow("old", "readwrite", { prefix: "prod/" });
    assert.match(await refusalOf(cluster, "root", ...move), /log in as old could not read/);
    await root.auth.allow("old", "readwrite", { prefix: "_quorate/" });
    assert.match(await refusalOf(cluster, "root", ...move), /log in as old could not read/);
    await root.auth.allow("old", "read", { prefix: "secrets/shop/prod/" });

    const { revision } = await root.put("other", "");
    const moved = await cluster.run("root", ...move);
    assert.equal(moved.status, 0, moved.err);
    assert.doesNotMatch(moved.out + moved.err, /stagepw|123456|shared-licence/);
    assert.match(moved.err, new RegExp(`rotate these secrets[^]*undo ${revision + 1}`));
    const sources = ["common/", "prod/", "secrets/shop/prod/", "--optional=common/"];
    assert.equal((await cluster.run("web", "render", ...sources, "--format=json")).out, before);
    assert.deepEqual(
      (await root.list({ prefix: "prod/" }).all()).map(({ key }) => key),
      ["prod/saltRounds"],
    );
    assert.equal(await root.count({ prefix: "common/" }), 0);
    assert.equal(await mayRead(cluster.clientOf("ann"), "secrets/shop/prod/db/password"), false);
    assert.equal(await admin(...move), "");

    const granting = [...grant("prod", "developer", "old"), "--dry-run"];
    const notes = async () => (await cluster.run("root", ...granting)).err;
    assert.match(await notes(), /secrets\/shop\/prod\/db\/password.* in the history/);
    await putAll(root, { "secrets/shop/prod/db/password": "a", "secrets/shop/prod/licence": "b" });
    assert.doesNotMatch(await notes(), /history/);
  });
}

test("an application gets no prefix in the folders that all applications use", async (t) => {
  const cluster = await startCluster(t, "quorate", []);
  for (const name of ["run", "secrets"]) {
    const create = ["app", "create", name, "--env=pay", "--yes"];
    assert.match(await refusalOf(cluster, "root", ...create), /choose another name/);
    await cluster.admin(...create, `--prefixes=apps/${name}/{env}/`);
  }
});

test("an edit shows what each environment would get, and is refused if machines would refuse it", async (t) => {
  const cluster = await startCluster(t, "quorate", []);
  const { root, admin } = cluster;
  await putAll(root, { "prod/db/password": "hunter2", "prod/db_password": "other", "prod/a": "1" });
  await admin("app", "create", "shop", "--env=prod", "--prefixes={env}/");
  const edit = ["app", "edit", "shop", "--yes"];
  const refused = await cluster.run("root", ...edit, "--format=env");
  assert.match(
    refused.err,
    /refused: the machines of shop in prod would refuse all settings: .* collides/,
  );
  assert.match(refused.out, /prod: another name for 2 settings, such as A {2}\(now a\)/);
  assert.doesNotMatch(refused.out + refused.err, /hunter2/);
  assert.match(await refusalOf(cluster, "root", ...edit, "--env=qa,prod"), /qa needs its prefixes/);
  await admin(...edit, "--format=env", "--override-check");
});

test("an environment is removed, and its secrets are moved, only if no running machine is harmed", async (t) => {
  const cluster = await startCluster(t, "quorate", []);
  const { root, admin } = cluster;
  await putAll(root, { "prod/password": "hunter2", "prod/a": "1", "dev/a": "1" });
  await admin("app", "create", "shop", "--env=dev,prod", "--prefixes={env}/");
  const schema = z.looseObject({});
  const plain = await root.settings("prod/", { schema, report: "old" });
  const following = await root.settings({ app: "shop", env: "prod", schema, report: "new" });
  await admin("app", "status", "shop", "--env=prod", "--wait", "--machines=2");

  const move = ["app", "move-secrets", "shop", "--secret=password", "--yes"];
  assert.match(await refusalOf(cluster, "root", ...move), /would lose the secrets: old\n/);
  await plain.close();
  await admin(...move);
  await admin("app", "status", "shop", "--env=prod", "--wait");
  assert.deepEqual(following.value, { a: 1, password: "hunter2" });

  const remove = ["app", "delete", "shop", "--yes"];
  assert.match(await refusalOf(cluster, "root", ...remove), /machines are running in prod: new\n/);
  await admin("app", "edit", "shop", "--env=prod", "--yes");
  await following.close();
  await admin(...remove);
});

test("a releaser stops writing a prefix as soon as another application reads it", async (t) => {
  const cluster = await startCluster(t, "quorate", ["ann"]);
  const { root, admin } = cluster;
  const ann = cluster.clientOf("ann");
  await admin("app", "create", "shop", "--env=staging,prod");
  await admin(...grant("staging,prod", "releaser", "ann"), "--yes");
  await ann.put("shop/prod/a", "1");
  await root.put("mail/prod/b", "1");
  const create = ["app", "create", "mail", "--env=prod", "--prefixes=shop/{env}/,mail/{env}/"];
  assert.match(await refusalOf(cluster, "root", ...create), /need the shared role[^]*pass --yes/);
  assert.match(await admin(...create, "--yes"), /shop\/prod\/releaser: read shop\/prod\//);
  await assert.rejects(ann.delete("shop/prod/a"), isPermissionDenied);
  await ann.put("shop/staging/a", "1");
  await admin("app", "grant", "shop", "--as=shared", "--prefix=shop/prod/", "ann", "--yes");
  await ann.put("shop/prod/a", "2");
  assert.equal(await mayRead(ann, "_quorate/applications/mail/definition"), true);
  await admin("app", "delete", "mail", "--yes");
  assert.equal(await mayRead(ann, "_quorate/applications/mail/definition"), false);
});
