// Machines that name their application, with the roles that `app grant` gives them, and `app status`.
import assert from "node:assert/strict";
import { hostname } from "node:os";
import { describe, test, type TestContext } from "node:test";
import { connect, type Etcd, op } from "../../../src/client/index.ts";
import {
  choose,
  planStart,
  readCanaries,
  watchCanaries,
} from "../../../src/centre/canaries/index.ts";
import { Fleet } from "../../../src/centre/delivery/index.ts";
import { commit } from "../../../src/centre/writes/index.ts";
import { readRequest, reviewOf } from "../../../src/centre/requests/index.ts";
import { pause } from "../../../src/terminal/connection/index.ts";
import { nameOfHost } from "../../../src/settings/index.ts";
import { kinds, warningsOf } from "../../client/servers.ts";
import { becomes, putRequest } from "../console/canary-fleet.ts";
import { freePorts } from "../../e2e/server-process.ts";
import { untilTrue } from "../../support/until.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { applying } from "./pipeline.ts";
import { Workspace } from "./render-workspace.ts";
import { startCluster } from "./shop.ts";

type Kind = (typeof kinds)[number];
const prod = { app: "shop", env: "prod" };
const definitionKey = "_quorate/applications/shop/definition";
const render = "quorate --user web:pw render --app shop --env prod";

async function start(t: TestContext, kind: Kind) {
  const cluster = await startCluster(t, kind, ["web", "ann", "dev"]);
  await cluster.admin("app", "create", "shop", "--env=staging,prod");
  for (const [user, role] of Object.entries({ web: "machine", ann: "releaser", dev: "developer" }))
    await cluster.admin("app", "grant", "shop", "--env=prod", `--as=${role}`, "--yes", user);
  const puts = Object.entries({
    "shop/shared/a": "1",
    "shop/prod/b": "2",
    "secrets/shop/prod/c": "hush",
  });
  await cluster.root
    .txn()
    .then(...puts.map(([key, value]) => op.put(key, value)))
    .commit();
  const status = (user: string, ...words: string[]) =>
    cluster.run(user, "app", "status", "shop", "--env=prod", ...words);
  const shows = (pattern: RegExp, user = "ann") => {
    let out = "";
    const isShown = async () => pattern.test((out = (await status(user)).out));
    return untilTrue("the status", isShown).catch(() => assert.match(out, pattern));
  };
  return { ...cluster, status, shows, web: cluster.clientOf("web") };
}

async function followsDefinition(t: TestContext, kind: Kind): Promise<void> {
  const { root, web, endpoint, shows } = await start(t, kind);
  await using space = new Workspace(endpoint);
  const cache = space.path("cache");
  const errors: string[] = [];
  await using settings = await web.settings({
    ...prod,
    cache,
    onInvalid: ({ message }) => errors.push(message),
  });
  assert.deepEqual([settings.value, settings.environment], [{ a: 1, b: 2, c: "hush" }, "prod"]);
  const job = space.start(`exec ${render} -o settings --watch --report nginx`);
  await shows(
    new RegExp(
      `^prod: 2 of 2 running machines have the current.*${nameOfHost(hostname())}: delivered`,
      "s",
    ),
  );
  assert.deepEqual(JSON.parse(space.read("settings")!), settings.value);
  await shows(/2 of 2 running .*\(not checked on 2\).*secrets were not compared/s, "dev");
  const printed = await space.run(
    `${render.replace("render", "run")} --allow A,C -- sh -c 'echo $A$B$C'`,
  );
  assert.match(printed, /^1hush$/m);
  assert.equal(await space.run(`${render} --format raw a`), "1");
  await assert.rejects(
    web.put("_quorate/delivery/+shop/staging/~status/1", ""),
    /permission denied/,
  );

  const define = (prefixes: string[]) =>
    root.put(
      definitionKey,
      JSON.stringify({ version: 1, format: "env", environments: [{ name: "prod", prefixes }] }),
    );
  await define(["shop/prod/", "forbidden/"]);
  await job.prints(/stale: .*read all of forbidden\//);
  await shows(/0 of 2 .*refuses to let it read/s);
  await define(["shop/prod/"]);
  await space.becomes("settings", "B=2\n");
  await becomes<unknown>(() => settings.isCurrent && settings.value, { b: 2 });
  await root.put(definitionKey, "{");
  const statesOf = async () =>
    (await (await Fleet.read(root)).judge({ kind: "current", environment: prod })).rows.map(
      ({ state }) => state,
    );
  await becomes(statesOf, ["no-definition", "no-definition"]);
  assert.deepEqual([settings.value, space.read("settings")], [{ b: 2 }, "B=2\n"]);
  assert.match(errors.join(), /the definition of the application "shop" is invalid/);

  using _ = warningsOf("QUORATE_SETTINGS_CACHE");
  await using cached = await web.settings({ ...prod, cache, report: false, onInvalid() {} });
  await using offline = connect(`127.0.0.1:${(await freePorts(1))[0]}`);
  await using inOutage = await offline.settings({ ...prod, cache, timeoutMs: 1 });
  assert.deepEqual([cached.value, inOutage.value], [{ b: 2 }, { b: 2 }]);
  await assert.rejects(offline.settings({ ...prod, env: "staging", cache, timeoutMs: 1 }));
}

async function refusesMistakes(t: TestContext): Promise<void> {
  const { root, run } = await start(t, "quorate");
  const cases: [string, RegExp][] = [
    ["render --app shop", /--app needs --env/],
    ["render --env prod a/ --format json", /--env needs --app/],
    ["render --format json", /specify --app and --env, or at least one prefix/],
    ["render --app shop --env prod --separator .", /the definition has the separator/],
    ["render --app shop --env prod --format raw", /needs the name of a key/],
    ["render --app shop --env prod --allow A", /--allow needs the format env/],
    ["render --app shpo --env prod", /"shpo" does not exist/],
    ["render --app shop --env live", /no environment "live". It has staging, prod/],
    ["run --app shop --env prod -- true", /specify which variables may be set/],
    ["app status shop --wait", /--wait needs --env/],
    ["app status shop --revision 99999", /does not exist/],
  ];
  for (const [line, message] of cases)
    assert.match((await run("root", ...line.split(" "))).err, message);
  await assert.rejects(
    root.settings({ ...prod, env: "staging" }),
    /the prefix "shop\/staging\/" is empty/,
  );
  const definition = JSON.parse((await root.get(definitionKey))!.text) as {
    environments: { prefixes: string[]; optional?: string[] }[];
  };
  for (const each of definition.environments) each.optional = each.prefixes;
  await root.put(definitionKey, JSON.stringify(definition));
  await root.delete({ prefix: "shop/shared/" });
  await assert.rejects(
    root.settings({ ...prod, env: "staging" }),
    /the environment has no settings/,
  );
  await assert.rejects(root.namespace("x/").settings(prod), /namespace/);
  await assert.rejects(root.settings({ app: "shop" } as typeof prod), /option env/);
}

async function namesWrongArguments(t: TestContext): Promise<void> {
  const { root, shows } = await start(t, "quorate");
  const all = ["shop/shared/", "shop/prod/", "secrets/shop/prod/"];
  await using _right = await root.settings([...all, "host/"], {
    report: "right",
    optional: ["host/"],
  });
  await using _other = await root.settings(["shop/shared/", "shop/staging/"], {
    report: "other",
    optional: ["shop/staging/"],
  });
  await shows(/^prod: 1 of 1 /, "root");
  await using _reversed = await root.settings(all.toReversed(), { report: "reversed" });
  await using _lacking = await root.settings(all.slice(1), { report: "lacking" });
  await using _dots = await root.settings(all, { report: "dots", separator: "." });
  await shows(
    /1 of 4 .*dots: .*separator.*lacking: .*does not read shop\/shared\/.*reversed: .*It reads secrets/s,
    "root",
  );
}

async function waitsForPods(t: TestContext): Promise<void> {
  const { root, web, status } = await start(t, "quorate");
  const pod = (report: string) => web.settings({ ...prod, report });
  assert.match((await status("ann", "--wait", "--timeout=100ms")).err, /the time has run out/);
  const old = await pod("pod1");
  await using _second = await pod("pod2");
  const { revision } = await root.put("shop/prod/b", "3");
  assert.equal((await status("dev", "--wait", "--machines=2", `--revision=${revision}`)).status, 0);
  assert.equal(old.value["b"], 3);

  const interrupted = status("ann", "--wait", "--machines=3", "--timeout=3s");
  await old.close();
  assert.match((await interrupted).err, /Stopped: pod1.*3 machines.*the time has run out/s);
  await using _third = await pod("pod3");
  const later = (await root.put("unrelated", "")).revision;
  const { status: code, out } = await status(
    "ann",
    "--wait",
    "--machines=2",
    `--revision=${later}`,
  );
  assert.deepEqual(
    [code, out.split("\n")[0]],
    [0, `prod: 2 of 2 running machines have read revision ${later}. Stopped: pod1.`],
  );
}

async function namesSilentWorker(t: TestContext, kind: Kind): Promise<void> {
  const { root, web, shows } = await start(t, kind);
  const keysIn = (folder: string) =>
    root.list({ prefix: `_quorate/delivery/+shop/prod/~${folder}/` }).all();
  const first = await web.settings({ ...prod, report: "vm" });
  await shows(/1 of 1/);
  const { key } = (await keysIn("status"))[0]!;
  await using _second = await web.settings({ ...prod, report: "vm" });
  await untilTrue("the first worker has noticed the second", async () => {
    const statuses = await keysIn("status");
    const [own, other] = statuses.toSorted((a, b) => a.createRevision - b.createRevision);
    return other !== undefined && own!.modRevision > other.createRevision;
  });
  // Its last status stays, as after a kill.
  const { bytes } = (await root.get(key))!;
  await first.close();
  await root.put(key, bytes, { keepLease: true });
  await shows(/1 of 1 running .* Silent: vm/);
}

/** The exit shows 14 seconds after the end of the hold. */
function watchLateExit(etcd: Etcd, id: Uint8Array, exit: () => Promise<void>) {
  let nowMs = 0;
  return watchCanaries(etcd, id, {
    holdMs: 1000,
    nowMs: () => nowMs,
    pause: async () => {
      nowMs += 7500;
      if (nowMs === 15_000) await exit();
    },
    signal: AbortSignal.timeout(waitMsMax),
  });
}

async function picksMachines(t: TestContext, kind: Kind): Promise<void> {
  const { root, web, clientOf, shows } = await start(t, kind);
  const ann = clientOf("ann");
  const validate = (value: unknown) =>
    JSON.stringify(value).includes("bad") ? { issues: [{ message: "bad" }] } : { value };
  const options = {
    ...prod,
    schema: { "~standard": { version: 1, vendor: "test", validate } } as const,
    onInvalid() {},
  };
  await using one = await web.settings({ ...options, report: "one" });
  await using two = await web.settings({
    ...options,
    report: "two",
    canary: "first",
    record: false,
  });
  await shows(/2 of 2/);
  const id = Buffer.from("shop/prod/1");
  await putRequest(root, String(id), { "shop/prod/b": "9" });
  const review = reviewOf((await readRequest(root, id, {}))!);
  const begin = async (choice: Parameters<typeof choose>[1], cluster?: string): Promise<void> => {
    const found = await readCanaries(root, review, {});
    const statement = {
      by: "ann",
      time: new Date().toISOString(),
      cluster: cluster ?? found.cluster,
    };
    await commit(ann, planStart(review, choose(found.offers, choice), statement));
  };
  const watch = () =>
    watchCanaries(root, id, {
      holdMs: 0,
      nowMs: Date.now,
      pause,
      signal: AbortSignal.timeout(waitMsMax),
    });
  await assert.rejects(begin({ machines: ["three"] }), /Choose among: one, two/);
  await begin({ machines: ["one"] });
  assert.equal((await watch()).outcome, "passed");
  assert.deepEqual(
    [one.hasCanary, two.hasCanary, one.value],
    [true, false, { a: 1, b: 9, c: "hush" }],
  );

  await root.put("shop/prod/d", "bad");
  const briefOf = async () =>
    (await readCanaries(root, review, {})).runs.map(
      ({ verdict }) => `${verdict.having} ${verdict.rows[0]!.state}`,
    );
  await becomes(briefOf, ["1 kept"]);
  await root.delete("shop/prod/d");

  await begin({ machines: ["one"] }, "the cluster before a restore");
  assert.equal((await watch()).outcome, "ended");
  await becomes(() => one.hasCanary, false);

  await begin({ group: "first" });
  assert.equal((await watch()).outcome, "passed");
  assert.deepEqual([one.hasCanary, two.hasCanary], [false, true]);
  const { outcome, runs } = await watchLateExit(root, id, () => two.close());
  assert.deepEqual([outcome, runs[0]!.verdict.exited], ["failed", ["two"]]);
}

async function noticesUndoneKey(t: TestContext): Promise<void> {
  const { root, endpoint, shows } = await start(t, "quorate");
  await using space = new Workspace(endpoint);
  const reload =
    "if grep -q bad out.json; then touch busy; until [ -e done ]; do sleep 0.1; done; fi";
  space.start(`exec ${render} -o out.json --watch --reload '${reload}'`);
  await shows(/1 of 1/);
  await root.put("shop/prod/bad", "1");
  await space.becomes("busy", "");
  await root.delete("shop/prod/bad");
  await shows(/0 of 1.*pending. It has not reported/s);
  space.write("done", "");
  await shows(/1 of 1/);
  assert.doesNotMatch(space.read("out.json")!, /bad/);
}

async function judgesAddedPrefixes(t: TestContext): Promise<void> {
  const { root, run, endpoint, status, shows } = await start(t, "quorate");
  await using space = new Workspace(endpoint);
  await root.put("hosts/one/b", "7");
  await root.put("shop/staging/b", "localhost");
  await using _one = await root.settings({ ...prod, prefixes: ["hosts/one/"], report: "one" });
  await shows(/1 of 1 .*\(not checked on 1\)/);
  assert.equal((await status("ann", "--wait")).status, 0);
  const applied = await run("root", ...applying("b: 3", "--overwrite=b", "--wait"));
  assert.match(
    applied.err,
    /1 of 1 .*\(overridden on 1\).*one: partial. A later prefix overrides.* hosts\/one\/b/s,
  );

  await putRequest(root, "shop/shared/1", { "shop/shared/z": "9" });
  const { modRevision } = (await root.get("_quorate/requests/shop/shared/1"))!;
  for (const _ of ["first", "repeated"]) {
    const words = ["request", "approve", "shop/shared/1", `--revision=${modRevision}`, "--wait"];
    const approved = await run("root", ...words, "--timeout=20s");
    assert.match(approved.err, /1 of 1 running machine has this change/);
  }

  space.start(`exec ${render.replace("web", "root")} shop/staging/ -o a.json --watch --report two`);
  await shows(
    /two: failed. Its arguments differ.*also reads shop\/staging\/ of another environment/,
  );
}

async function takesLargeCanary(t: TestContext): Promise<void> {
  const { root, web, shows } = await start(t, "etcd");
  await using one = await web.settings({ ...prod, report: "one" });
  await shows(/1 of 1/);
  const values = Array.from({ length: 300 }, (_, at) => [`shop/prod/k${at}`, "1"]);
  await putRequest(root, "shop/prod/1", Object.fromEntries(values));
  const review = reviewOf((await readRequest(root, Buffer.from("shop/prod/1"), {}))!);
  const { offers, cluster } = await readCanaries(root, review, {});
  const statement = { by: "", time: new Date().toISOString(), cluster };
  await commit(root, planStart(review, choose(offers, { machines: ["one"] }), statement));
  await becomes(() => Object.keys(one.value).length, 303);
}

describe("machines of an application", { concurrency: 2 }, () => {
  for (const kind of kinds) {
    test(`they follow the definition, and keep their settings if it breaks (${kind})`, (t) =>
      followsDefinition(t, kind));
    test(`a canary reaches the picked machines or a group (${kind})`, (t) =>
      picksMachines(t, kind));
    test(`a later worker on the same host does not hide a silent one (${kind})`, (t) =>
      namesSilentWorker(t, kind));
  }
  test("a canary may have more keys than a transaction has operations", takesLargeCanary);
  test("a key that is deleted during its reload is not gone yet", noticesUndoneKey);
  test("waits name overrides, and another environment's prefix is wrong", judgesAddedPrefixes);
  test("mistakes in the arguments are named", refusesMistakes);
  test("a machine with other prefixes is never up to date", namesWrongArguments);
  test("a wait demands a number of machines", waitsForPods);
});

test("a developer sees whether a machine has its whole file, apart from the secrets", async (t) => {
  const { root, endpoint, shows } = await start(t, "quorate");
  await using space = new Workspace(endpoint);
  space.start(`exec ${render} --format raw a -o a --watch`);
  await shows(/1 of 1 running .*\(not checked on 1\).*secrets were not compared/s, "dev");
  await root.put("shop/prod/a", "2");
  await space.becomes("a", "2");
  await shows(/1 of 1 running .*\(not checked on 1\)/s, "dev");
});
