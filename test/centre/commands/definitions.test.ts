// A change of a definition is reviewed by what each environment gets from it, and its roles survive an undo.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { isPermissionDenied } from "../../../src/client/index.ts";
import { kinds } from "../../client/servers.ts";
import { fileOf } from "./pipeline.ts";
import { type Cluster, startCluster } from "./shop.ts";

const definitionKey = "_quorate/applications/shop/definition";
const prod = ["--app=shop", "--env=prod"];

async function startShop(
  t: TestContext,
  kind: (typeof kinds)[number] = "quorate",
): Promise<Cluster> {
  const cluster = await startCluster(t, kind, ["web", "eve"]);
  await cluster.admin("app", "create", "shop", "--env=prod");
  await cluster.root.put("shop/prod/pool", "10");
  await cluster.root.put("secrets/shop/prod/db/password", "hush");
  return cluster;
}

test("a definition cannot take away secrets, pass a schema by, or nest environments", async (t) => {
  const { root, run } = await startShop(t);
  const schema = { type: "object", properties: { pool: { type: "integer" } }, required: ["pool"] };
  await root.put("_quorate/applications/shop/environments/prod/schema", JSON.stringify(schema));
  await root.put("wrong/pool", "ten");
  await root.put("other/level", "1");
  await root.put("right/pool", "20");
  await root.put("vault/stripe/live", "sk_live_1");
  const stored = (await root.get(definitionKey))!.text;
  const usual = { name: "prod", prefixes: ["shop/prod/"], secrets: "secrets/shop/prod/" };
  const edit = (environments: object[], more = {}) => {
    const file = fileOf("d.json", JSON.stringify({ version: 1, environments, ...more }));
    return run("root", "app", "edit", "shop", `--definition=${file}`, "--yes");
  };
  const refusals: [object[], RegExp, object?][] = [
    [[{ ...usual, secrets: undefined }], /without the secrets in secrets\/shop\/prod\//],
    [[{ ...usual, secrets: "vault/" }], /without the secrets in secrets\/shop\/prod\//],
    [[{ ...usual, name: "production" }], /production would get .* without the schema of prod/],
    [[{ ...usual, prefixes: ["shop/prod/", "wrong/"] }], /schema of shop says that wrong\/pool/],
    [[{ ...usual, prefixes: ["other/"] }], /requires pool/],
    [[{ name: "prod", prefixes: ["shop/prd/"], optional: ["shop/prd/"] }], /has no settings/],
    [
      [usual, { name: "dev", prefixes: ["shop/", "shop/dev/"] }],
      /shop\/ of dev contains shop\/prod\//,
    ],
    [[usual], /format raw/, { format: "raw" }],
  ];
  for (const [environments, reason, more] of refusals) {
    const { status, out, err } = await edit(environments, more);
    assert.equal(status, 1, out + err);
    assert.match(err, new RegExp(`refused: .*${reason.source}`));
    assert.doesNotMatch(out + err, /hush|sk_live/);
    assert.equal((await root.get(definitionKey))!.text, stored);
  }
  const honest = await edit([
    { ...usual, prefixes: ["shop/prod/", "right/"] },
    { name: "eu", prefixes: ["shop/prod-eu/"] },
  ]);
  assert.equal(honest.status, 0, honest.err);
  assert.match(honest.err, /the schema of prod does not apply to eu/);
});

for (const kind of kinds)
  test(`a definition cannot turn secrets into settings (${kind})`, async (t) => {
    const { root, run, admin } = await startShop(t, kind);
    await admin("app", "grant", "shop", "--env=prod", "--as=developer", "eve", "--yes");
    const secrets = "secrets/shop/prod/";
    const usual = { name: "prod", prefixes: ["shop/prod/"] };
    const exposed = { ...usual, prefixes: [secrets, "shop/prod/"], optional: [secrets] };
    const edit = (...environments: object[]) => {
      const file = fileOf("d.json", JSON.stringify({ version: 1, environments }));
      return run("root", "app", "edit", "shop", `--definition=${file}`, "--yes");
    };
    await root.put("vault/db/password", "hush");
    const refusals: [object[], RegExp][] = [
      [[exposed], /settings of prod, .* gain access: eve\n/],
      [[{ ...exposed, secrets: "vault/" }], /settings of prod, .* gain access: eve\n/],
      [[{ name: "dev", prefixes: [`${secrets}db/`, "shop/dev/"] }], /settings of dev, /],
    ];
    for (const [environments, reason] of refusals) {
      const { status, out, err } = await edit(...environments);
      assert.equal(status, 1, out + err);
      assert.match(err, new RegExp(`refused: the secrets in ${secrets}.*${reason.source}`));
      assert.doesNotMatch(out + err, /hush/);
    }
    await root.delete(`${secrets}db/password`);
    const honest = await edit(exposed);
    assert.equal(honest.status, 0, honest.err);
  });

for (const kind of kinds)
  test(`a definition cannot give an environment's secrets to the users of another (${kind})`, async (t) => {
    const { run, admin } = await startShop(t, kind);
    await admin("app", "edit", "shop", "--env=dev,prod", "--yes");
    await admin("app", "grant", "shop", "--env=dev", "--as=releaser", "eve", "--yes");
    const secrets = "secrets/shop/prod/";
    const prod = { name: "prod", prefixes: ["shop/prod/"], secrets };
    const dev = { name: "dev", prefixes: ["shop/dev/"], optional: ["shop/dev/"], secrets };
    const edit = (...environments: object[]) => {
      const file = fileOf("d.json", JSON.stringify({ version: 1, environments }));
      return run("root", "app", "edit", "shop", `--definition=${file}`, "--yes");
    };
    for (const environments of [[dev], [dev, prod]]) {
      const { status, out, err } = await edit(...environments);
      assert.equal(status, 1, out + err);
      assert.match(err, /refused: .* would become secrets of dev. .* gain access: eve\n/);
      assert.doesNotMatch(err, /nothing will read/);
    }
    const renamed = await edit({ ...dev, secrets: "secrets/shop/dev/" }, { ...prod, name: "live" });
    assert.match(renamed.err, /refused: .* would become secrets of live/);
  });

for (const kind of kinds)
  test(`the secrets of a removed environment are not given to another later (${kind})`, async (t) => {
    const { root, run, admin } = await startShop(t, kind);
    await admin("app", "edit", "shop", "--env=dev,prod", "--yes");
    await admin("app", "grant", "shop", "--env=dev", "--as=releaser", "eve", "--yes");
    await admin("app", "edit", "shop", "--env=dev", "--yes");
    const secrets = "secrets/shop/prod/";
    const dev = { name: "dev", prefixes: ["shop/dev/"], secrets: "secrets/shop/dev/" };
    const edit = (...environments: object[]) => {
      const file = fileOf("d.json", JSON.stringify({ version: 1, environments }));
      return run("root", "app", "edit", "shop", `--definition=${file}`, "--yes");
    };
    const refusals: [object, RegExp][] = [
      [{ ...dev, secrets }, /secrets of dev/],
      [{ ...dev, secrets: "secrets/shop/" }, /secrets of dev/],
      [{ ...dev, prefixes: [secrets, "shop/dev/"] }, /settings of dev/],
      [{ ...dev, prefixes: [`${secrets}db/`, "shop/dev/"] }, /settings of dev/],
    ];
    for (const [environment, reason] of refusals) {
      const { status, out, err } = await edit(environment);
      assert.equal(status, 1, out + err);
      assert.match(err, new RegExp(`refused: .* would become ${reason.source}.* access: eve\n`));
      assert.doesNotMatch(out + err, /hush/);
    }
    for (const qa of [{ prefixes: [secrets, "shop/qa/"] }, { prefixes: ["shop/qa/"], secrets }]) {
      const { status, err } = await edit(dev, { name: "qa", ...qa });
      assert.equal(status, 1, err);
      assert.match(err, /refused: .* would become (settings|secrets) of qa/);
    }
    await root.put("vault/db/password", "copied");
    for (const environments of [
      [dev, { name: "prod", prefixes: ["shop/prod/"], secrets }],
      [{ ...dev, secrets: "vault/" }],
    ])
      assert.match((await edit(...environments)).err, /refused: .* would become secrets of/);
    for (const environment of [{ ...dev, secrets: "secrets/shop/empty/" }, dev]) {
      const { status, err } = await edit(environment);
      assert.equal(status, 0, err);
    }
  });

test("left secrets are kept from an application without secrets, also in an import", async (t) => {
  const { root, run, admin } = await startShop(t);
  await root.put("blog/dev/pool", "1");
  await admin("app", "create", "blog", "--env=dev", "--prefixes=blog/{env}/");
  await admin("app", "grant", "blog", "--env=dev", "--as=releaser", "eve", "--yes");
  await admin("app", "delete", "shop", "--yes");
  const secrets = "secrets/shop/prod/";
  for (const given of [
    { prefixes: [secrets, "blog/dev/"] },
    { prefixes: ["blog/dev/"], secrets },
  ]) {
    const definition = JSON.stringify({ version: 1, environments: [{ name: "dev", ...given }] });
    const exported = JSON.stringify({ "_quorate/applications/blog/definition": definition });
    for (const command of [
      ["app", "edit", "blog", `--definition=${fileOf("d.json", definition)}`, "--yes"],
      ["import", fileOf("keys.json", exported)],
    ]) {
      const { status, out, err } = await run("root", ...command);
      assert.equal(status, 1, out + err);
      assert.match(err, /the secrets in secrets\/shop\/prod\/ would become \w+ of dev/);
    }
  }
});

test("the verdict on secrets does not depend on the roles of the moment", async (t) => {
  const { root, run, admin } = await startShop(t);
  await admin("app", "edit", "shop", "--env=dev,prod", "--yes");
  await admin("app", "grant", "shop", "--env=dev", "--as=releaser", "eve", "--yes");
  const secrets = "secrets/shop/prod/";
  await root.auth.addRole("one-key");
  await root.auth.allow("one-key", "read", `${secrets}sentry`);
  await root.auth.grantRole("eve", "one-key");
  const environments = ["dev", "prod"].map((name) => ({
    name,
    prefixes: [`shop/${name}/`],
    secrets,
  }));
  const definition = JSON.stringify({ version: 1, environments });
  const file = fileOf("d.json", definition);
  const edited = await run("root", "app", "edit", "shop", `--definition=${file}`, "--yes");
  assert.match(edited.err, /refused: .* would become secrets of dev. .* gain access: eve\n/);
  // The emptied role keeps its holder, and `app update-roles` would fill it again.
  await admin("app", "edit", "shop", "--env=prod", "--yes");
  const exported = fileOf("keys.json", JSON.stringify({ [definitionKey]: definition }));
  const imported = await run("root", "import", exported);
  assert.equal(imported.status, 1, imported.err);
  assert.match(imported.err, /would become secrets of dev/);
});

test("two environments share a prefix for secrets only on purpose, even an empty one", async (t) => {
  const { run, admin } = await startShop(t);
  const secrets = "secrets/blog/prod/";
  const environments = ["dev", "prod"].map((name) => ({
    name,
    prefixes: [`blog/${name}/`],
    secrets,
  }));
  const flagOf = (fields: object): string =>
    `--definition=${fileOf("d.json", JSON.stringify({ version: 1, ...fields }))}`;
  const refusal = /refused: dev and prod would share a prefix for secrets/;
  assert.match((await run("root", "app", "create", "blog", flagOf({ environments }))).err, refusal);
  await admin("app", "create", "blog", "--env=dev,prod");
  const edit = ["app", "edit", "blog", "--yes"];
  assert.match((await run("root", ...edit, flagOf({ environments }))).err, refusal);
  await admin(...edit, flagOf({ environments }), "--override-check");
  await admin(...edit, flagOf({ environments: environments.toReversed(), format: "yaml" }));
});

test("an import of too many definitions to review passes only if all are new", async (t) => {
  const { run } = await startShop(t);
  const importOf = (names: readonly string[]) => {
    const keys = names.map((name) => [
      `_quorate/applications/${name}/definition`,
      JSON.stringify({ version: 1, environments: [{ name: "dev", prefixes: [`${name}/dev/`] }] }),
    ]);
    return run("root", "import", fileOf("keys.json", JSON.stringify(Object.fromEntries(keys))));
  };
  const others = Array.from({ length: 21 }, (_, at) => `app${at}`);
  const refused = await importOf(["shop", ...others.slice(1)]);
  assert.equal(refused.status, 1, refused.err);
  assert.match(refused.err, /were not reviewed, because more than 20 change/);
  const honest = await importOf(others);
  assert.equal(honest.status, 0, honest.err);
  assert.match(honest.err, /were not reviewed/);
});

test("with an override, an environment can move to a copy of its secrets, also with other settings", async (t) => {
  const { root, admin } = await startShop(t);
  await admin("app", "grant", "shop", "--env=prod", "--as=machine", "web", "--yes");
  await root.put("store/prod/pool", "20");
  await root.put("secrets/store/prod/db/password", "hush");
  const moved = { name: "prod", prefixes: ["store/prod/"], secrets: "secrets/store/prod/" };
  const file = fileOf("d.json", JSON.stringify({ version: 1, environments: [moved] }));
  await admin("app", "edit", "shop", `--definition=${file}`, "--yes", "--override-check");
  const rendered = await admin("render", ...prod);
  assert.deepEqual(JSON.parse(rendered), { pool: 20, db: { password: "hush" } });
});

test("with an override, an application over plain prefixes may keep its settings in secrets/", async (t) => {
  const { root, admin } = await startShop(t);
  for (const env of ["dev", "qa"]) {
    await root.put(`secrets/${env}/blog/token`, env);
    await root.put(`${env}/blog/pool`, "1");
  }
  const prefixes = "--prefixes=secrets/{env}/blog/,{env}/blog/";
  await admin("app", "create", "blog", "--env=dev", prefixes, "--override-check");
  await admin("app", "edit", "blog", "--env=dev,qa", prefixes, "--yes", "--override-check");
  const rendered = await admin("render", "--app=blog", "--env=qa");
  assert.deepEqual(JSON.parse(rendered), { pool: 1, token: "qa" });
});

test("with an override, an environment gets the secrets that are already in its usual prefix", async (t) => {
  const { root, admin } = await startShop(t);
  const prod = { name: "prod", prefixes: ["shop/prod/"], secrets: "secrets/shop/prod/" };
  const dev = { name: "dev", prefixes: ["shop/dev/"] };
  const edit = (...environments: object[]) => {
    const file = fileOf("d.json", JSON.stringify({ version: 1, environments }));
    return admin("app", "edit", "shop", `--definition=${file}`, "--yes", "--override-check");
  };
  await root.put("shop/dev/pool", "1");
  await root.put("secrets/shop/dev/token", "own");
  await edit(dev, prod);
  await admin("app", "grant", "shop", "--env=dev", "--as=releaser", "eve", "--yes");
  await edit({ ...dev, secrets: "secrets/shop/dev/" }, prod);
  const rendered = await admin("render", "--app=shop", "--env=dev");
  assert.deepEqual(JSON.parse(rendered), { pool: 1, token: "own" });
});

test("the advice for an undo names app grant if a held role is deleted", async (t) => {
  const { run, admin } = await startShop(t);
  const edit = async (environments: string): Promise<string> =>
    (await run("root", "app", "edit", "shop", `--env=${environments}`, "--yes")).err;
  await edit("prod,eu");
  await admin("app", "grant", "shop", "--env=eu", "--as=developer", "eve", "--yes");
  assert.match(await edit("prod"), /to undo this, .*update-roles`\n/);
  assert.match(await edit("prod,eu"), /to undo this, .*`quorate app grant`\n/);
});

test("a new environment is delivered once it has a setting of its own", async (t) => {
  const { root, run, admin } = await startShop(t);
  await root.put("shop/shared/mode", "sandbox");
  await admin("app", "edit", "shop", "--env=prod,eu", "--yes");
  const render = ["render", "--app=shop", "--env=eu"];
  const refused = await run("root", ...render);
  assert.equal(refused.status, 1);
  assert.match(refused.err, /shop\/eu\//);
  await root.put("shop/eu/mode", "live");
  assert.deepEqual(JSON.parse(await admin(...render)), { mode: "live" });
});

test("an application whose own prefix is optional keeps that when it is created again", async (t) => {
  const { root, admin } = await startShop(t);
  const prefixes = ["shop/shared/", "shop/prod/"];
  const environments = [
    { name: "prod", prefixes, optional: prefixes, secrets: "secrets/shop/prod/" },
  ];
  const { revision } = await root.put(definitionKey, JSON.stringify({ version: 1, environments }));
  await admin("app", "create", "shop", "--env=prod");
  assert.equal((await root.get(definitionKey))!.modRevision, revision);
});

for (const kind of kinds)
  test(`a deleted application's roles return with an undo, but not for a new one (${kind})`, async (t) => {
    const { root, run, admin } = await startShop(t, kind);
    await admin("app", "grant", "shop", "web", "--env=prod", "--as=machine", "--yes");
    const remove = async (): Promise<number> =>
      (JSON.parse(await admin("app", "delete", "shop", "--yes", "--json")) as { revision: number })
        .revision;
    const revision = await remove();
    assert.deepEqual(await root.auth.permissionsOf("shop/prod/machine"), []);
    await admin("undo", revision);
    await admin("app", "update-roles", "--yes");
    assert.match((await run("web", "render", ...prod)).out, /"pool": 10/);

    await remove();
    const create = ["app", "create", "shop", "--env=prod", "--yes"];
    assert.match(
      (await run("root", ...create)).err,
      /refused: the secrets in secrets\/shop\/prod\/ would become/,
    );
    await admin(...create, "--override-check");
    assert.deepEqual(await root.auth.rolesOf("web"), []);
  });

test("a role that only looks like an application's is left alone", async (t) => {
  const { root, admin } = await startShop(t);
  await root.auth.addRole("billing/prod/developer");
  await root.auth.allow("billing/prod/developer", "read", { prefix: "billing/" });
  assert.doesNotMatch(await admin("app", "update-roles", "--yes"), /billing/);
});

test("a viewer checks a change, but sees no secret and writes nothing", async (t) => {
  const { clientOf, run, admin } = await startShop(t);
  await admin("app", "grant", "shop", "eve", "--env=prod", "--as=viewer", "--yes");
  const file = fileOf("prod.yaml", "pool: 20\n");
  const checked = await run("eve", "apply", file, ...prod, "--overwrite=pool", "--dry-run");
  assert.equal(checked.status, 0, checked.err);
  assert.match(checked.out, /shop\/prod\/pool {2}20/);
  assert.equal((await run("eve", "request", "list", ...prod)).status, 0);
  assert.match(
    (await run("eve", "apply", file, ...prod, "--overwrite=pool", "--request", "--reason=x")).err,
    /permission denied/,
  );
  const eve = clientOf("eve");
  await assert.rejects(eve.get("secrets/shop/prod/db/password"), isPermissionDenied);
  await assert.rejects(eve.delete({ prefix: "_quorate/requests/shop/prod/" }), isPermissionDenied);
});
