// quorate apply overwrites or deletes only what an earlier run of the same file wrote.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { kinds } from "../../client/servers.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { untilTrue } from "../../support/until.ts";
import { applyingFile, refusalOf, shopOn, teamOn } from "./applying.ts";
import { applying, fileOf, keysBelow, schemaFlag, serverWith } from "./pipeline.ts";
import { startCluster } from "./shop.ts";

const recordKey = "_quorate/decisions/shop/prod/~applied";

for (const kind of kinds) {
  test(`a hotfix stops every kind of run, until the files have it (${kind})`, async (t) => {
    const { root, run, passes, request, release } = await teamOn(t, kind);
    await release(...applying("pool: 5\nlevel: info"));
    await release(...applying("pool: 6\nlevel: info"));
    await passes(
      "ann",
      ...applyingFile("fix.yaml", "pool: 50", "--overwrite=pool", "--reason=incident 42"),
    );
    await root.put("shop/prod/level", "debug");
    for (const [user, ...flags] of [
      ["rel"],
      ["dev", "--dry-run"],
      ["dev", "--request", "--reason=r"],
      ["dev", "--check"],
    ]) {
      const { status, err } = await run(user!, ...applying("pool: 6\nlevel: info\nx: 1", ...flags));
      assert.equal(status, 1, err);
      assert.match(
        err,
        /pool was applied from another file, fix\.yaml, .* by ann at \S+Z, in revision \d+ \("incident 42"\)/,
      );
      const origin = kind === "quorate" ? String.raw`root at \S+Z,` : "somebody";
      assert.match(
        err,
        new RegExp(String.raw`level was changed by ${origin} in revision \d+, without a reason`),
      );
      if (!flags.includes("--check")) assert.match(err, /copy it into the files.*--overwrite NAME/);
    }

    const copied = applying("pool: 50\nlevel: debug");
    assert.match((await passes("dev", ...copied)).err, /the record of apply is behind the files/);
    const named = await request(...copied);
    assert.deepEqual(await request(...copied), named);
    assert.partialDeepStrictEqual((await root.get(`_quorate/requests/${named[0]}`))!.json(), {
      version: 3,
    });
    assert.match(
      (await passes("rel", "request", "canary", ...named, "--machine=web1")).err,
      /no canary is needed/,
    );
    await passes("rel", "request", "approve", ...named);
    assert.match(
      (await passes("dev", ...copied, "--request", "--reason=r")).err,
      /no setting differs/,
    );
    await release(...applying("pool: 7\nlevel: warn"));
    assert.deepEqual(await keysBelow(root, "shop/prod/"), { level: "warn", pool: "7" });
    assert.doesNotMatch((await passes("rel", "request", "list", "--decided")).out, /~applied/);
    const { out } = await passes("rel", "history", "shop/prod/pool", "--reasons");
    assert.match(out, /requested by dev .*a commit/);
  });
}

test("an approval records neither a later hotfix nor an outdated value", async (t) => {
  const { root, run, passes, request } = await teamOn(t, "quorate");
  await root.put("shop/prod/level", "info");
  await root.put("shop/prod/mode", "a");
  const first = await request(...applying("pool: 5\nlevel: info\nmode: a"));
  await root.put("shop/prod/level", "debug");
  await passes("rel", ...applying("mode: b", "--overwrite=mode"));
  await root.put("shop/prod/level", "trace");
  await passes("rel", "request", "approve", ...first);
  const { err } = await run("rel", ...applying("pool: 6\nlevel: info\nmode: c"));
  assert.deepEqual(err.match(/problem: \S+/g), ["problem: shop/prod/level"]);
});

test("a superseded job says so, and that it must not be repeated", async (t) => {
  const { root, run, passes, request } = await teamOn(t, "quorate");
  await passes("rel", ...applying("pool: 1"));
  await using machine = await root.settings({ app: "shop", env: "prod", report: "web1" });
  await passes("rel", "app", "status", "shop", "--env=prod", "--wait");
  const first = await request(...applying("pool: 2"));
  const holding = run("rel", "request", "canary", ...first, "--machine=web1", "--hold=10m");
  await untilTrue("the canary", () => isDeepStrictEqual(machine.value, { pool: 2 }));
  const second = await request(...applying("pool: 3"));
  for (const { status, err } of [await holding, await run("rel", "request", "approve", ...first)]) {
    assert.equal(status, 1);
    assert.ok(err.includes(`superseded by the request ${second[0]}. Do not repeat this job`), err);
  }
  await passes("dev", ...applying("pool: 1"));
  const { err } = await run("rel", "request", "approve", ...second);
  assert.match(err, /withdrawn, or superseded by a later run of apply\. Do not repeat/);
});

test("a rollback, a deletion and an addition stay, and --overwrite takes each back", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, ...applying("pool: 5\nzip: '1'\nn: 1\nm: 1\ngone: 1"));
  const bad = "pool: 500\nzip: '1'\nn: 1\nm: 1\nnew: 1";
  await outputOf(etcd, ...applying(bad, "--prune"));
  const record = (await etcd.get(recordKey))!.modRevision;
  await outputOf(etcd, "undo", record);
  assert.equal((await etcd.get(recordKey))!.modRevision, record);
  await etcd.delete("shop/prod/zip~string/");
  const err = await refusalOf(etcd, applying(bad, "--prune", "--override-check"));
  for (const text of ["pool was changed", "zip was changed", "new was deleted", "gone was added"])
    assert.match(err, new RegExp(String.raw`${text} by .* in revision \d+`));
  await outputOf(etcd, ...applying(bad, "--overwrite=pool,zip,new"));
  assert.ok(await etcd.get("shop/prod/gone"));
  await outputOf(etcd, ...applying(bad, "--prune", "--exclude=gone"));
  await outputOf(etcd, ...applying(bad, "--prune", "--overwrite=gone"));
  await outputOf(etcd, ...applying(bad, "--prune", "--check"));
});

test("a list is one name, and a key with a lease is somebody else's", async (t) => {
  const etcd = await shopOn(t);
  const list = (content: string) => applyingFile("a.properties", content);
  await outputOf(etcd, ...list("n[0]=a\nn[1]=b\nn[2]=c\n"));
  await outputOf(etcd, ...list("n[0]=a\nn[1]=b\n"));
  const { revision } = await etcd.put("shop/prod/n[2]", "by hand");
  assert.match(
    await refusalOf(etcd, list("n[0]=a\nn[1]=b\n")),
    new RegExp(`was changed .* revision ${revision}`),
  );
  await using lease = await etcd.lease({ ttlSeconds: 60 });
  await etcd.put("shop/prod/leader", "me", { lease: lease.id });
  assert.match(await refusalOf(etcd, list("leader=you\n")), /leader was added/);
});

test("separate pipelines share a prefix, also at the same time, but no name", async (t) => {
  const etcd = await shopOn(t, { "shop/prod/a": "0", "shop/prod/b": "0", "shop/prod/c": "0" });
  for (const value of [0, 1, 2, 3])
    await Promise.all(
      ["a", "b", "c"].map((name) =>
        outputOf(etcd, ...applyingFile(`${name}.yaml`, `${name}: ${value}`)),
      ),
    );
  assert.match(
    await refusalOf(etcd, applyingFile("a.yaml", "a: 3\nb: 4")),
    /another file, b\.yaml/,
  );
  assert.match(
    await refusalOf(etcd, applyingFile("a.yaml", "a: 3", "--prune")),
    /another file, c\.yaml/,
  );
  await outputOf(etcd, ...applyingFile("all.yaml", "a: 3\nb: 3\nc: 3"));
  await outputOf(etcd, ...applyingFile("all.yaml", "a: 4\nb: 4", "--prune"));
});

test("a password that lies unmarked among the settings survives a placeholder and a prune", async (t) => {
  const keys = { "p/db/password": "hush", "p/api/token": "hush", "p/pool": "1", "p/old": "1" };
  const definition = '{"version":1,"environments":[{"name":"prod","prefixes":["p/"]}]}';
  const etcd = await serverWith(t, {
    ...keys,
    "_quorate/applications/shop/definition": definition,
  });
  for (const placeholder of ["changeme", "''"]) {
    const words = applying(`pool: 5\ndb: {password: ${placeholder}}`, "--not-secret=*");
    assert.match(await refusalOf(etcd, words), /password was added .* may be a secret/);
  }
  const first = (...flags: string[]) =>
    applying("pool: 5\nsmtp: {password: changeme}", "--prune", "--overwrite=pool,old", ...flags);
  assert.match(await refusalOf(etcd, first()), /token was added .*--prune would delete it/);
  await outputOf(etcd, ...first("--exclude=db/password,api/token"));
  await etcd.put("p/smtp/password", "hush");
  const err = await refusalOf(etcd, applying("pool: 5\nsmtp: {password: changeme}", "--prune"));
  assert.match(err, /smtp\/password was changed/);
  assert.match(err, /db\/password was added/);
  assert.doesNotMatch(err, /hush/);
  await outputOf(
    etcd,
    ...applying("pool: 6\nsmtp: {password: ''}", "--prune", "--exclude=db/password,api/*,smtp/*"),
  );
  assert.deepEqual(await keysBelow(etcd, "p/"), {
    "api/token": "hush",
    "db/password": "hush",
    pool: "6",
    "smtp/password": "hush",
  });
});

test("a recorded setting is drift and is pruned, whatever it or its application is called", async (t) => {
  const etcd = await serverWith(t, { "api-keys/prod/kept": "1" });
  await outputOf(etcd, "app", "create", "api-keys", "--env=prod", "--yes");
  const words = (yaml: string, ...flags: string[]) =>
    applying(yaml, "--app=api-keys", "--not-secret=*", ...flags);
  const yaml = "port: 80\ncache: {key: v1}\nold: 1";
  const first = await outputOf(etcd, ...words(yaml, "--prune", "--overwrite=kept"));
  assert.match(first, /port {2}80\n/);
  assert.equal(await etcd.get("api-keys/prod/kept"), undefined);
  await etcd.put("api-keys/prod/kept", "1");
  assert.match(
    await refusalOf(etcd, words("port: 80", "--check", "--exclude=kept")),
    /differ in 2 keys/,
  );
  await outputOf(etcd, ...words("port: 80", "--prune", "--exclude=kept"));
  assert.deepEqual(await keysBelow(etcd, "api-keys/prod/"), { kept: "1", port: "80" });
});

test("a run that publishes only a schema makes no record, and a damaged one trusts nothing", async (t) => {
  const etcd = await shopOn(t);
  await outputOf(etcd, "apply", "--app=shop", "--env=prod", schemaFlag(10));
  assert.equal(await etcd.get(recordKey), undefined);
  await outputOf(etcd, ...applying("pool: 2"));
  await etcd.put(recordKey, "{");
  assert.match(await refusalOf(etcd, applying("pool: 3")), /is damaged[^]*pool was added/);
  await outputOf(etcd, ...applying("pool: 2"));
  await outputOf(etcd, ...applying("pool: 3"));
});

test("a wrong file does not empty an environment", async (t) => {
  const etcd = await shopOn(t);
  const base = fileOf("base.yaml", "a: 1\nb: 1\nc: 1");
  const whole = applying("db: {host: h, port: 1, user: u}\nd: 1", base, "--prune");
  await outputOf(etcd, ...whole);
  for (const cut of ["db:", "404: Not Found", "d: 1"])
    assert.match(
      await refusalOf(etcd, applying(cut, "--prune", "--overwrite=*")),
      /has lost [34] of its 4 settings/,
    );
  await outputOf(etcd, ...applying("db: {host: h, port: 1, user: u}", base, "--prune"));
  for (const empty of ["", "# nothing {}\n", "---\n"])
    assert.match(await refusalOf(etcd, applying(empty, base, "--prune")), /prod\.yaml is empty/);
  await outputOf(etcd, ...applying("{}", base, "--prune"));
  await outputOf(etcd, ...applying("x: 1", "--prune", "--overwrite=*", "--override-check"));
  assert.deepEqual(await keysBelow(etcd, "shop/prod/"), { x: "1" });
});

test("machines get a name in the shape of the file", async (t) => {
  const etcd = await shopOn(t);
  for (const data of [
    { "db.host": "a", "db.password": "hush" },
    { db: { host: "a", password: "hush" } },
    { "db.host": "b", "db.password": "hush" },
  ]) {
    const words = applyingFile("prod.json", JSON.stringify(data), "--secret=*");
    assert.equal((await quorate(etcd, ...words, "--check")).status, 1);
    await outputOf(etcd, ...words);
    assert.deepEqual(JSON.parse(await outputOf(etcd, "render", "--app=shop", "--env=prod")), data);
  }
});

test("a shared prefix has its own record, roles and requests", async (t) => {
  const { root, admin, run, passes, request } = await teamOn(t, "quorate");
  await admin("app", "grant", "shop", "--as=shared", "--prefix=shop/shared/", "ann", "--yes");
  const shared = (yaml: string, ...flags: string[]) => [
    "apply",
    fileOf("shared.yaml", yaml),
    "--app=shop",
    "--prefix=shop/shared/",
    "--prune",
    ...flags,
  ];
  await passes("ann", ...shared("level: info\nold: 1"));
  assert.equal((await run("rel", ...shared("level: warn"))).status, 2);
  await passes("ann", "request", "approve", ...(await request(...shared("level: warn"))));
  const { err } = await passes("ann", ...shared("mode: a", "--overwrite=level"));
  assert.doesNotMatch(err, /cannot see every definition/);
  assert.deepEqual(await keysBelow(root, "shop/shared/"), { mode: "a" });
  await root.put("shop/shared/mode", "b");
  assert.match((await run("dev", ...shared("mode: a", "--check"))).err, /mode was changed by root/);
  assert.match(
    (await run("ann", ...shared("a: 1", "--prefix=shop/prod/"))).err,
    /not a shared prefix/,
  );
});

test("a role without the grant for the record cannot apply, and is told which it needs", async (t) => {
  const { root, admin, run } = await startCluster(t, "quorate", ["ci"]);
  await admin("app", "create", "shop", "--env=prod", "--yes");
  await root.auth.addRole("ci");
  await root.auth.allow("ci", "readwrite", { prefix: "shop/" });
  await root.auth.allow("ci", "read", { prefix: "_quorate/applications/shop/" });
  await root.auth.grantRole("ci", "ci");
  const prefix = "_quorate/decisions/shop/prod/";
  assert.match((await run("ci", ...applying("a: 1", "--check"))).err, /differ in 1 key/);
  for (const access of ["read", "readwrite"] as const) {
    const dry = await run("ci", ...applying("a: 1", "--dry-run"));
    const { status, err } = await run("ci", ...applying("a: 1"));
    assert.deepEqual([status, dry.status], [2, access === "read" ? 2 : 0], err);
    assert.ok(err.includes(`you lack ${access} on the prefix ${prefix}`), err);
    await root.auth.allow("ci", access, { prefix });
  }
  assert.deepEqual(await keysBelow(root, "shop/prod/"), {});
  await run("ci", ...applying("a: 1\nb: 1"));
  const { status, err } = await run("ci", ...applying("a: 1", "--prune"));
  assert.equal(status, 0, err);
  assert.match(err, /cannot see every definition/);
});

test("another environment's value needs its name, which a request carries to its approval", async (t) => {
  const { root, run, passes, request, release } = await teamOn(t, "quorate");
  await root.put("shop/staging/host", "db.staging");
  await release(...applying("host: db.prod"));
  const { status, err } = await run("dev", ...applying("host: db.staging", "--dry-run"));
  assert.equal(status, 1);
  assert.match(
    err,
    /problem: host differs on purpose, but prod would get the same value as staging/,
  );
  const overridden = await request(...applying("host: db.staging", "--override-check"));
  assert.equal((await run("rel", "request", "approve", ...overridden)).status, 1);
  await release(...applying("host: db.staging", "--overwrite=host"));
  assert.equal((await root.get("shop/prod/host"))?.text, "db.staging");
  await root.delete("shop/staging/host");
  await passes("rel", ...applying("host: db.staging", "--env=staging"));
});

test("10,000 settings fit with their record, and far more are refused before their review", async (t) => {
  const etcd = await shopOn(t);
  const lines = (count: number, value: string) =>
    Array.from({ length: count }, (_, at) => `service${at % 97}.setting${at}=${value}\n`).join("");
  const words = (content: string, ...flags: string[]) =>
    applyingFile("a.properties", content, ...flags);
  await outputOf(etcd, ...words(lines(10_000, "value"), "--reason=all"));
  await etcd.put("shop/prod/service1.setting1", "hotfix");
  const err = await refusalOf(etcd, words(lines(10_000, "value")));
  assert.deepEqual(err.match(/problem: \S+/g), ["problem: shop/prod/service1.setting1"]);
  const large = await refusalOf(etcd, words(`password=hush\n${lines(20_001, "other")}`));
  assert.match(large, /cannot fit 20,?002 keys/);
  assert.doesNotMatch(large, /may be a secret/);
  const huge = await quorate(etcd, ...words(`big=${"x".repeat(1_600_000)}`, "--dry-run"));
  assert.match(huge.err, /exceeds the server's --max-request-bytes/);
});
