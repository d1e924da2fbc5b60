// quorate request, with the roles that quorate app grant makes. No output may contain a secret.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { kinds } from "../../client/servers.ts";
import { applying, fileOf, keysBelow, schemaFlag, schemaKey, schemaOf } from "./pipeline.ts";
import { startCluster } from "./shop.ts";

async function startTeam(t: TestContext, kind: (typeof kinds)[number]) {
  const { root, run, admin, clientOf } = await startCluster(t, kind, ["dev", "rel"]);
  await admin("app", "create", "shop", "--env=staging,prod", "--yes");
  await admin("app", "grant", "shop", "--env=staging,prod", "--as=developer", "dev", "--yes");
  await admin("app", "grant", "shop", "--env=staging,prod", "--as=releaser", "rel", "--yes");
  const said = async (status: number, user: string, ...words: (string | number)[]) => {
    const result = await run(user, ...words);
    assert.equal(result.status, status, result.out + result.err);
    assert.doesNotMatch(result.out + result.err, /hush/);
    return result;
  };
  const request = async (user: string, yaml: string, ...flags: string[]) => {
    const { out } = await said(
      0,
      user,
      ...applying(yaml, "--request", "--reason=load", "--json", ...flags),
    );
    return JSON.parse(out) as { request: string; requestRevision: number };
  };
  return { root, clientOf, said, request };
}

type Team = Awaited<ReturnType<typeof startTeam>>;

async function worksWithoutSecrets({ said }: Team): Promise<void> {
  await said(
    0,
    "rel",
    ...applying("pool: 5\nlicence: hush\nstripe: hush", schemaFlag(10), "--secret=stripe"),
  );
  assert.match(
    (await said(0, "dev", ...applying("pool: 5\nlicence: hush2", "--check", "--overwrite=licence")))
      .err,
    /not compared/,
  );
  await said(0, "dev", ...applying("pool: 6", "--dry-run"));
  await said(2, "dev", ...applying("pool: 6"));
  await said(1, "dev", ...applying("pool: 50", "--request", "--reason=load"));
  assert.match((await said(1, "dev", "diff", "--app=shop", "staging", "prod")).err, /not compared/);
  const carrying = await said(1, "rel", ...applying("licence: hush2", "--request", "--reason=x"));
  assert.match(carrying.err, /a request cannot carry. A releaser of shop in prod can set it/);
}

async function approves({ root, said, request }: Team): Promise<void> {
  const first = await request(
    "dev",
    "pool: 50\nlicence: hush2",
    schemaFlag(99),
    "--exclude=licence",
  );
  const { request: id, requestRevision: revision } = first;
  assert.match(id, /^shop\/prod\/\d{8}-/);
  assert.partialDeepStrictEqual(await request("dev", "pool: 50", schemaFlag(99)), {
    request: id,
  });
  const listed = await said(0, "dev", "request", "list", "--app=shop", "--env=prod", "--json");
  assert.deepEqual(JSON.parse(listed.out).keys, ["shop/prod/pool", schemaKey]);
  assert.doesNotMatch((await root.get(`_quorate/requests/${id}`))!.text, /hush/);
  assert.match(
    (await said(0, "dev", "request", "show", id)).out,
    /requested by dev[^]*pool {2}50 {2}\(now 5\)/,
  );
  await said(2, "dev", "request", "approve", id, "--revision", revision);
  assert.match((await said(1, "rel", "request", "approve", id)).err, /--revision \d+/);
  await said(1, "rel", "request", "approve", id, "--revision", revision + 1);
  for (const _ of ["first", "repeated"])
    await said(0, "rel", "request", "approve", id, "--revision", revision);
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { pool: "50" });
  assert.equal((await root.get(schemaKey))?.text, schemaOf(99));
  await said(1, "rel", "request", "reject", id, "--reason=late");
  assert.match(
    (await said(0, "dev", "request", "list", "--decided")).out,
    /applied[^]*approved by rel/,
  );
}

async function refuses({ root, clientOf, said, request }: Team): Promise<void> {
  const outdated = await request("dev", "pool: 60");
  await root.put("shop/prod/pool", "55");
  await said(1, "dev", "request", "show", outdated.request);
  await said(
    1,
    "rel",
    "request",
    "approve",
    outdated.request,
    "--revision",
    outdated.requestRevision,
  );
  await said(0, "rel", "request", "reject", outdated.request, "--reason=hotfix");

  // The name becomes a secret after it was requested.
  const shadow = await request("dev", "pool: 55\npartner: test");
  await root.put("secrets/shop/prod/partner", "hush");
  const refused = await said(
    1,
    "rel",
    "request",
    "approve",
    shadow.request,
    "--revision",
    shadow.requestRevision,
  );
  assert.match(refused.err, /partner is a secret, .* Write a secret to secrets\/shop\/prod\//);
  await said(0, "dev", "request", "withdraw", shadow.request);
  await said(2, "dev", "request", "withdraw", shadow.request);

  const stored = await request("dev", "pool: 55", schemaFlag(70));
  const misfiled = stored.request.replace("/prod/", "/staging/");
  const { text } = (await root.get(`_quorate/requests/${stored.request}`))!;
  const put = await clientOf("dev").put(`_quorate/requests/${misfiled}`, text);
  const foreign = await said(1, "rel", "request", "approve", misfiled, "--revision", put.revision);
  assert.match(foreign.err, /the schema of another environment/);
}

for (const kind of kinds)
  test(`a developer requests what a releaser approves (${kind})`, async (t) => {
    const team = await startTeam(t, kind);
    await t.test("a developer checks and compares everything but the secrets", () =>
      worksWithoutSecrets(team),
    );
    await t.test("a repeated job finds its request, and its approval", () => approves(team));
    await t.test("an outdated or misplaced request is refused", () => refuses(team));
  });

for (const kind of kinds)
  test(`a pipeline has one open request, for its latest files, on ${kind}`, async (t) => {
    const { root, said, request } = await startTeam(t, kind);
    const open = async () => Object.keys(await keysBelow(root, "_quorate/requests/")).sort();
    await said(0, "rel", ...applying("pool: 5"));
    const many = Array.from({ length: 200 }, (_, at) => `n${at}: 1\n`).join("");
    for (const yaml of ["pool: 5\nfirst: 1", many]) {
      const words = applying(yaml, "--request", "--reason=r", "--json");
      const jobs = await Promise.all([1, 2, 3].map(() => said(0, "dev", ...words)));
      const ids = new Set(jobs.map(({ out }) => (JSON.parse(out) as { request: string }).request));
      assert.deepEqual(await open(), [...ids]);
      assert.equal(ids.size, 1);
    }
    const other = ["apply", fileOf("cache.yaml", "cache: 1"), "--app=shop", "--env=prod"];
    await said(0, "dev", ...other, "--request", "--reason=r");
    assert.equal((await open()).length, 2);
    const foreign = await said(0, "rel", ...applying("pool: 5"));
    assert.match(foreign.err, /warning: these files supersede somebody else's request/);
    const planned = await said(0, "dev", ...applying("pool: 5", "--dry-run"));
    assert.match(planned.err, /would be withdrawn/);
    assert.equal((await open()).length, 2);
    // The commit is reverted, so there is nothing to request.
    assert.partialDeepStrictEqual(await request("dev", "pool: 5"), {
      superseded: [{ isWithdrawn: true }],
    });
    assert.equal((await open()).length, 1);
    // It could not prune the setting of cache.yaml.
    await request("dev", "pool: 5", "--prune");
    assert.equal((await open()).length, 1);
    await request("dev", "pool: 5", fileOf("cache.yaml", "{}"));
    assert.deepEqual(await open(), []);
  });

test("a developer requests a whole file, unless it has a marked setting", async (t) => {
  const { root, said } = await startTeam(t, "quorate");
  const key = "_quorate/applications/shop/definition";
  const definition = JSON.parse((await root.get(key))!.text) as object;
  await root.put(key, JSON.stringify({ ...definition, files: ["a.yaml"] }));
  const words = (text: string) => [
    "apply",
    `a.yaml=${fileOf("a.yaml", text)}`,
    "--app=shop",
    "--env=prod",
    "--not-secret=a.yaml",
  ];
  await said(0, "rel", ...words("a: 1"), schemaFlag(10));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { "a.yaml": "a: 1" });
  const requested = await said(0, "dev", ...words("a: 2"), "--request", "--reason=r");
  assert.match(requested.err, /1 key requested/);
  await root.put("shop/prod/pool", "5");
  await said(0, "rel", ...words("a: 1\nlicence: hush"));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { pool: "5" });
  const refused = await said(1, "dev", ...words("a: 2\nlicence: hush"), "--request", "--reason=r");
  assert.match(refused.err, /a\.yaml is a secret\. A releaser/);
  await said(1, "dev", ...words("a: 2\nlicence: hush"), "--dry-run");
  await said(0, "dev", ...words("a: 2\nlicence: hush"), "--dry-run", "--overwrite=a.yaml");
  await said(1, "rel", ...words("a: 2\nlicence: changeme"));
  await said(0, "rel", ...words("a: 2\nlicence: hush"), "--overwrite=a.yaml");
});

test("any whole file may contain a marked setting, so its writer is asked", async (t) => {
  const { root, said } = await startTeam(t, "quorate");
  const key = "_quorate/applications/shop/definition";
  const definition = JSON.parse((await root.get(key))!.text) as object;
  await root.put(key, JSON.stringify({ ...definition, files: ["a.yaml"] }));
  const words = (text: string) => [
    "apply",
    `a.yaml=${fileOf("a.yaml", text)}`,
    "--app=shop",
    "--env=prod",
    schemaFlag(10),
  ];
  for (const text of [
    "config: |\n  licence=hush\n",
    "env:\n  - name: LICENCE\n    value: hush\n",
    "args: [--licence=hush]",
    "SHOP_LICENCE: hush",
    "# licence: hush\na: 1",
  ]) {
    const asked = await said(1, "rel", ...words(text));
    assert.match(asked.err, /a\.yaml.*unknown whether a schema/);
    assert.doesNotMatch(asked.out + asked.err, /hush/);
  }
  await said(0, "rel", ...words("page: licence"), "--not-secret=a.yaml");
  await said(0, "rel", ...words("page: licence"));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { "a.yaml": "page: licence" });
});

test("a whole file in a folder that is declared as no secret is not asked about, but checked", async (t) => {
  const { root, said } = await startTeam(t, "quorate");
  const key = "_quorate/applications/shop/definition";
  const definition = JSON.parse((await root.get(key))!.text) as object;
  await root.put(key, JSON.stringify({ ...definition, files: ["conf/a.yaml"] }));
  const properties = {
    pool: { maximum: 10 },
    licence: { writeOnly: true },
    "conf/a.yaml": { type: "object", writeOnly: false },
  };
  const words = (text: string) => [
    "apply",
    `conf/a.yaml=${fileOf("a.yaml", text)}`,
    "--app=shop",
    "--env=prod",
    `--schema=${fileOf("schema.json", JSON.stringify({ properties }))}`,
  ];
  await said(0, "rel", ...words("pool: 5"));
  const refused = await said(1, "rel", ...words("pool: 50"));
  assert.match(refused.err, /conf\/a\.yaml does not fit the schema: pool/);
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { "conf/a.yaml": "pool: 5" });
  await root.put("shop/prod/pool", "5");
  await said(0, "rel", ...words("licence: hush"));
  assert.deepEqual(await keysBelow(root, "shop/prod/"), { pool: "5" });
});

test("a list of decisions starts at --since, and names only what its user may read", async (t) => {
  const { root, said } = await startTeam(t, "quorate");
  const set = (...words: string[]) => said(0, "rel", "set", "--app=shop", "--env=prod", ...words);
  await set("pool=1", "--reason=old");
  const [old] = await root.list({ prefix: "_quorate/decisions/" }).all();
  const time = "2020-01-01T00:00:00Z";
  await set("stripe=hush", "--secret=stripe", "--reason=leaked");
  await set("stripe=hush2", "pool=2", "--reason=both");
  // An import writes an old decision in a new revision.
  const imported = JSON.stringify({ ...(JSON.parse(old!.text) as object), time, reason: "2020" });
  const { revision } = await root.put("_quorate/decisions/shop/prod/imported", imported);
  const list = async (user: string, ...flags: string[]): Promise<string> =>
    (await said(0, user, "request", "list", "--decided", ...flags)).out;
  const reasons = async (...flags: string[]) => (await list("rel", ...flags)).match(/(?<=\): ).*/g);
  assert.deepEqual(await reasons("--since=1h ago"), ["both", "leaked", "old"]);
  assert.deepEqual(await reasons("--since=1h ago", "--limit=1"), ["both"]);
  assert.deepEqual(await reasons("--since=2019-12-30"), ["2020", "both", "leaked", "old"]);
  assert.deepEqual(await reasons(`--since=${revision - 1}`), ["2020", "both"]);
  await said(128, "rel", "request", "list", "--since=soon");

  const seen = await list("dev", "--since=1h ago");
  assert.match(seen, /shop\/prod\/pool, and 1 key that you may not read\n.*both/);
  assert.doesNotMatch(seen, /stripe|leaked/);
});
