// Machines with --health, `run --watch`, and what a wait says about them, with real programs.
import assert from "node:assert/strict";
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, test, type TestContext } from "node:test";
import { putRequest } from "../console/canary-fleet.ts";
import { sampledKinds } from "../../support/bulk.ts";
import { untilTrue } from "../../support/until.ts";
import { greetingOn, serves, startShop } from "./replicas.ts";

type Kind = (typeof sampledKinds)[number];

async function goesBack(t: TestContext, kind: Kind): Promise<void> {
  await using shop = await startShop(t, kind, 2);
  const { app, ports } = shop;
  shop.manage(0);
  shop.render(0, `${shop.healthOf(0)} --health-timeout 4s`);
  const run = shop.start(1, `--watch ${shop.healthOf(1)}`);
  await shop.shows(/2 of 2 .*web0: delivered. Its program is healthy/s);
  const { revision } = await shop.release("bad");
  const failed = await app("status", "--wait", `--revision=${revision}`);
  assert.equal(failed.status, 1);
  assert.match(failed.err, /web\d has failed.*new machines.*history --app shop --env prod/s);
  assert.doesNotMatch(failed.err, /quorate undo/);
  await shop.shows(/Went back: web\d.*held back/s);
  for (const port of ports) await serves(port, "one");
  assert.equal(shop.startsWith("bad").length, 1);

  assert.match((await app("retry")).err, /tried again/);
  const again = await app("status", "--wait");
  assert.equal(again.status, 1);
  assert.match(again.err, /quorate history --app shop --env prod/);
  assert.equal(shop.startsWith("bad").length, 2);

  await shop.release("two");
  assert.equal((await app("status", "--wait")).status, 0);
  assert.deepEqual(await Promise.all(ports.map(greetingOn)), ["two", "two"]);
  assert.match((await app("retry")).err, /nothing to do/);
  await fetch(`http://127.0.0.1:${ports[1]}/exit`).catch(() => {});
  assert.equal(await run.status, 7);
}

async function failsLate(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  for (const at of [0, 1]) shop.start(at, `--watch --health http://127.0.0.1:${shop.ports[at]}/`);
  await shop.shows(/2 of 2/);
  await shop.release("late");
  assert.equal((await shop.app("status", "--wait")).status, 1);
  await shop.shows(/Went back: web\d.*held back/s);
  for (const port of shop.ports) await serves(port, "one");
  assert.equal(shop.startsWith("late").length, 1);
}

async function failsCanary(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const [port] = shop.ports;
  shop.manage(0);
  const renderer = shop.render(0);
  await shop.shows(/1 of 1/);
  const id = "shop/prod/1";
  await putRequest(shop.root, id, { "shop/prod/greeting": "two" });
  const { modRevision } = (await shop.root.get(`_quorate/requests/${id}`))!;
  const canary = shop.run(
    "ann",
    "request",
    "canary",
    id,
    `--revision=${modRevision}`,
    "--machine=web0",
  );
  await serves(port!, "two");
  await renderer.prints(/trying.*trying.*the program is healthy/s);
  const directory = join(shop.space.stateHome, "quorate");
  const copy = readdirSync(directory).find((name) => name.endsWith(".last-good"))!;
  assert.equal(statSync(join(directory, copy)).mode & 0o777, 0o600);
  await fetch(`http://127.0.0.1:${port}/exit`).catch(() => {});
  assert.match((await canary).err, /web0: failed. It went back.*the canary has failed/s);
  await serves(port!, "one");
  await shop.shows(/1 of 1/);
  assert.ok(!readdirSync(directory).includes(copy));
}

async function endsCanaryEarly(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  shop.manage(0);
  shop.render(0);
  await shop.shows(/1 of 1/);
  const id = "shop/prod/1";
  await putRequest(shop.root, id, { "shop/prod/greeting": "bad" });
  const { modRevision } = (await shop.root.get(`_quorate/requests/${id}`))!;
  const request = (verb: string, ...words: string[]) =>
    shop.run("ann", "request", verb, id, `--revision=${modRevision}`, ...words);
  assert.equal((await request("canary", "--machine=web0", "--hold=1s", "--timeout=3s")).status, 1);
  await serves(shop.ports[0]!, "one");
  const { status, out, err } = await request("approve");
  assert.match(out + err, /the canary on .* has failed/);
  assert.equal(status, 1);
}

async function keepsChangeUnderCanary(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const [port] = shop.ports;
  await shop.root.put("shop/prod/host", "old");
  shop.manage(0);
  const renderer = shop.render(0, `${shop.healthOf(0)} --health-timeout 3s`);
  await shop.shows(/1 of 1/);
  const id = "shop/prod/1";
  await putRequest(shop.root, id, { "shop/prod/host": "new" });
  const { modRevision } = (await shop.root.get(`_quorate/requests/${id}`))!;
  const canary = ["canary", id, `--revision=${modRevision}`, "--machine=web0", "--hold=0s"];
  assert.equal((await shop.run("ann", "request", ...canary)).status, 0);
  const set = (greeting: string) =>
    shop.run("ann", "set", "--app=shop", "--env=prod", `greeting=${greeting}`, "--wait");
  const hasCanary = (): Promise<void> =>
    untilTrue("it has the canary", () => shop.space.read(`${port}.json`)!.includes("new"));

  assert.equal((await set("two")).status, 0);
  await hasCanary();
  assert.match((await set("bad")).err, /web0 has failed/);
  await renderer.prints(/healthy with its last good settings/);
  await serves(port!, "two");
  assert.equal(shop.startsWith("bad").length, 1);
  assert.equal((await set("three")).status, 0);
  await hasCanary();
  assert.equal((await shop.run("ann", "request", ...canary)).status, 0);
}

async function losesToken(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  shop.space.write("token", await shop.root.auth.authenticate("ann", "pw"));
  const wait = shop.space.start(
    "exec quorate set --app shop --env prod greeting=two --token-file token --wait --timeout 10s",
  );
  await wait.prints(/No running machine/);
  await shop.root.auth.changePassword("ann", "other");
  assert.equal(await wait.status, 2);
  assert.match(wait.output(), /statuses cannot be read: .*invalid auth token/);
}

async function stopsDuringCheck(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const health = `trap "touch interrupted" TERM; touch checking; sleep 100 & wait`;
  const run = shop.start(0, `--watch --health '${health}'`);
  await untilTrue("a check runs", () => shop.space.read("checking") !== undefined);
  run.child.kill("SIGTERM");
  assert.equal(await run.status, "SIGTERM");
  // A check that times out gets SIGKILL instead.
  await untilTrue("it is interrupted", () => shop.space.read("interrupted") !== undefined);
}

async function curesOutage(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  for (const at of [0, 1]) shop.start(at, `--watch ${shop.healthOf(at)}`);
  await shop.shows(/2 of 2/);
  shop.space.write("outage", "");
  await shop.shows(/web0: failed. Its program fails.*web1: failed. Its program fails/s);
  await shop.release("cure");
  await shop.shows(
    /0 of 2.*web0: pending. Its program is starting.*web1: pending. Its program is starting/s,
  );
  assert.equal(await shop.root.count({ prefix: "_quorate/delivery/+shop/prod/~attempt-" }), 0);
  rmSync(shop.space.path("outage"));
  assert.equal((await shop.app("status", "--wait")).status, 0);
  assert.equal(await greetingOn(shop.ports[0]!), "cure");
}

async function passesBrokenMachine(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  const broken = shop.start(0, `--watch ${shop.healthOf(0)}`);
  shop.manage(1);
  const renderer = shop.render(1);
  await shop.shows(/2 of 2/);
  shop.space.write(`${shop.ports[0]}.broken`, "");
  await shop.shows(/web0: failed. Its program fails/);
  renderer.child.kill("SIGTERM");
  await renderer.status;
  await shop.release("fix");
  assert.equal(await broken.status, 3);
  shop.render(1);
  assert.equal((await shop.app("status", "--wait")).status, 0);
  await serves(shop.ports[1]!, "fix");
}

async function reportsRun(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  assert.equal(await shop.start(1, "", "true").status, 0);
  const worker = shop.start(0, "");
  await shop.shows(/^prod: 1 of 1 running machine has the current settings.\n/);
  await shop.root.put("shop/prod/other", "1");
  assert.equal((await shop.app("status", "--wait")).status, 0);
  await shop.release("two");
  assert.match((await shop.app("status", "--wait")).err, /the program on web0 needs a restart/);
  await putRequest(shop.root, "shop/prod/1", { "shop/prod/other": "2" });
  const { modRevision } = (await shop.root.get("_quorate/requests/shop/prod/1"))!;
  const words = ["request", "canary", "shop/prod/1", `--revision=${modRevision}`, "--machine=web0"];
  assert.match((await shop.run("ann", ...words)).err, /no running machine "web0"/);
  worker.child.kill("SIGTERM");
  assert.equal(await worker.status, "SIGTERM");

  // The shell stays the parent, and does not pass SIGTERM on.
  const watched = shop.start(
    1,
    "--watch --min-healthy 5s",
    `sh -c 'sh start.sh ${shop.ports[1]}; exit $?'`,
  );
  assert.equal((await shop.app("status", "--wait")).status, 0);
  await serves(shop.ports[1]!, "two");
  await shop.release("bad");
  await watched.prints(/have failed: the program has exited with 3/);
  await serves(shop.ports[1]!, "two");
  await shop.release("three");
  await serves(shop.ports[1]!, "three");
}

async function missesMachines(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  const { app, space } = shop;
  const render = (name: string, flags = "") =>
    space.start(
      `exec quorate render --user web:pw --app shop --env prod -o ${name}.json --watch --report ${name} ${flags}`,
    );
  const quick = render("quick");
  render("slow", "--reload 'while [ -e busy ]; do sleep 0.05; done'");
  await shop.shows(/2 of 2/);
  space.write("busy", "");
  await shop.release("two");
  const wait = app("status", "--wait");
  await shop.shows(/1 of 2/);
  quick.child.kill("SIGTERM");
  await quick.status;
  rmSync(space.path("busy"));
  assert.equal(
    (await wait).status,
    0,
    "a machine that stops after it has the change is no failure",
  );

  await shop.release("three");
  await shop.shows(/1 of 1/);
  const { status, err } = await app("status", "--wait", "--timeout=2s");
  assert.equal(status, 1);
  assert.match(
    err,
    /may lack them: quick.*quorate app forget shop --env prod MACHINE.*--machines/s,
  );
  assert.equal((await app("status", "--wait", "--machines=1")).status, 0);
  assert.match((await app("forget", "slow")).err, /slow is running/);
  assert.match((await app("forget", "quack")).err, /no machine "quack".*quick/);
  assert.match(
    (await shop.run("dev", "app", "forget", "shop", "--env=prod", "quick")).err,
    /releaser/,
  );
  assert.equal((await app("forget", "quick")).status, 0);
  assert.equal((await app("status", "--wait")).status, 0);
}

async function refusesMistakes(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  const render = ["render", "--app=shop", "--env=prod", "-o", shop.space.path("a.json")];
  for (const url of [
    "localhost:80/up",
    "127.0.0.1/up",
    ":8080",
    "/healthz",
    "http:/a",
    "tcp://a:1",
    "http://a b",
  ])
    assert.match(
      (await shop.run("web", ...render, "--watch", `--health=${url}`)).err,
      /neither a command nor a URL/,
    );
  const cases: [string[], RegExp][] = [
    [["--health=true"], /needs --watch and --app/],
    [["--watch", "--health="], /needs a URL or a command/],
    [["--watch", "--min-healthy=1s"], /--min-healthy needs --health/],
    [["--watch", "--health=true", "--min-healthy=-1s"], /cannot be negative/],
    [["--watch", "--at-once=2"], /--at-once needs --health/],
    [["--watch", "--health=true", "--at-once=0"], /between 1 and 100/],
  ];
  for (const [words, message] of cases)
    assert.match((await shop.run("web", ...render, ...words)).err, message);

  const hanging = shop.start(0, "--watch --health 'sleep 100' --health-timeout 300ms");
  await hanging.prints(/not healthy: the health command did not finish in 0.3 s/);
  assert.equal(await greetingOn(shop.ports[0]!), "one");

  await shop.root.auth.disallow("shop/prod/machine", {
    prefix: "_quorate/delivery/+shop/prod/",
  });
  const denied = shop.start(1, `--watch ${shop.healthOf(1)}`);
  await denied.prints(/cannot take turns: .*permission denied.*the role machine/);
  await shop.release("two");
  await serves(shop.ports[0]!, "two");
  assert.equal(await greetingOn(shop.ports[1]!), "one");
  await shop.admin("app", "update-roles", "--yes");
  await serves(shop.ports[1]!, "two");
}

describe("health checks", { concurrency: 2 }, () => {
  for (const kind of sampledKinds)
    test(`a bad value stops at one machine, until a retry or a fix (${kind})`, (t) =>
      goesBack(t, kind));
  test("a program that exits after its first healthy check goes back", failsLate);
  test("a program that dies during its canary fails it, and goes back", failsCanary);
  test("a canary that ends while its program is down has failed", endsCanaryEarly);
  test("a bad change takes no earlier one from a machine with a canary", keepsChangeUnderCanary);
  test("a wait whose token has ended says so, and judges no machine", losesToken);
  test("a health command that hangs does not delay the end of run", stopsDuringCheck);
  test("programs that are down take a change without a turn", curesOutage);
  test("a program that was broken before does not hold a fix back", passesBrokenMachine);
  test("run reports, and with --watch restarts its program", reportsRun);
  test("a stopped machine fails a wait only if it lacks the change", missesMachines);
  test("mistakes are named, and leave the program running", refusesMistakes);
});
