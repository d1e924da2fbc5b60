// What the commands do and say while a change is held back, a canary has failed, or no machine is healthy.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, test, type TestContext } from "node:test";
import { untilTrue } from "../../support/until.ts";
import { liveReports, putRequest } from "../console/canary-fleet.ts";
import { serves, startShop } from "./replicas.ts";

type Shop = Awaited<ReturnType<typeof startShop>>;

async function request(shop: Shop, number: number, greeting: string) {
  const id = `shop/prod/${number}`;
  const revision = await putRequest(shop.root, id, { "shop/prod/greeting": greeting });
  return (verb: string, ...words: string[]) =>
    shop.run("ann", "request", verb, id, `--revision=${revision}`, ...words);
}

async function startCanary(shop: Shop, machines = "web0") {
  const revision = await putRequest(shop.root, "shop/prod/1", { "shop/prod/greeting": "two" });
  return shop.space.start(
    `exec quorate request canary shop/prod/1 --user ann:pw --revision ${revision} --machine ${machines} --hold 0s --timeout 1h`,
  );
}

async function eventsOf(shop: Shop, kind: string): Promise<string[]> {
  const { out } = await shop.run("dev", "events", "--app=shop", `--kind=${kind}`);
  const lines = out.split("\n").filter(Boolean);
  return lines.map((line) => (JSON.parse(line) as { action: string }).action);
}

const doctor = async (shop: Shop): Promise<string> => (await shop.run("root", "doctor")).out;

async function releasesDuringHold(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 3);
  for (const at of [0, 1, 2]) shop.start(at, "--watch --min-healthy 6s --at-once 2");
  await shop.shows(/3 of 3/);
  await shop.release("bad");
  // The first may fail before a second machine has taken its turn.
  await shop.shows(/It went back.*It (went|is held) back.*It is held back/s);
  assert.ok([1, 2].includes(shop.startsWith("bad").length));
  assert.match(await doctor(shop), /a change of shop\/prod is held back/);

  const render = "quorate render --user web:pw --app shop --env prod -o";
  shop.space.write("kept.json", "{}");
  assert.match(await shop.space.run(`${render} kept.json`), /warning: kept.json is left as it is/);
  assert.equal(shop.space.read("kept.json"), "{}");
  await shop.space.run(`touch new.json; ${render} new.json`);
  assert.match(shop.space.read("new.json")!, /bad/);

  const fix = await request(shop, 1, "two");
  assert.match((await fix("canary", "--machine=wob0")).err, /no running machine "wob0"/);
  const skipped = await fix("canary", "--machine=web0", "--hold=1h");
  assert.equal(skipped.status, 0, skipped.err);
  assert.match(skipped.err, /warning: the canary is skipped, because a change is held back/);
  assert.equal((await fix("approve", "--wait")).status, 0);
  for (const port of shop.ports) await serves(port, "two");
  const history = await shop.admin("history", "shop/prod/greeting", "--reasons");
  assert.match(history, /without a canary, because no machine could take one/);
  assert.deepEqual(await eventsOf(shop, "rollout"), ["failed", "resumed"]);
  assert.doesNotMatch(await doctor(shop), /shop\/prod/);
}

async function releasesWhileDown(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const first = await request(shop, 1, "two");
  assert.match(
    (await first("canary", "--machine=web0")).err,
    /skipped, because no machine is running/,
  );
  await first("approve");
  shop.start(0, `--watch ${shop.healthOf(0)}`);
  await shop.shows(/1 of 1/);
  shop.space.write("outage", "");
  await shop.shows(/web0: failed. Its program fails/);
  assert.match(await doctor(shop), /shop\/prod has no healthy machine/);
  assert.match((await shop.app("status", "--wait", "--timeout=2s")).err, /no machine is healthy/);
  const fix = await request(shop, 2, "three");
  assert.match((await fix("canary", "--machine=web0")).err, /skipped, because the program on web0/);
  rmSync(shop.space.path("outage"));
  await shop.shows(/1 of 1/);
  assert.match((await fix("canary", "--machine=web0", "--hold=0s")).err, /has passed/);
  await fix("approve");
  assert.match((await shop.root.get("_quorate/decisions/shop/prod/2"))!.text, /"canary":"passed"/);
}

async function releasesAfterFailedCanary(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  // The greeting "two" needs something that exists only later, and "one" then stops working.
  const health = (at: number): string =>
    `--health '[ $GREETING = "$(cat works)" ] && [ ! -e down${at} ]' --health-timeout 1h --min-healthy 200ms`;
  shop.space.write("works", "one");
  for (const at of [0, 1]) shop.start(at, `--watch ${health(at)}`);
  shop.space.start(
    "exec quorate render --user web:pw --app shop --env prod -o side.json --watch --report web0",
  );
  await shop.shows(/2 of 2.*web0: delivered.*web0: delivered/s);
  const fix = await request(shop, 1, "two");
  const failing = fix("canary", "--machine=web0", "--hold=1h");
  await serves(shop.ports[0]!, "two");
  await shop.shows(/It is the turn of web0/);
  await fix("canary", "--stop");
  assert.equal((await failing).status, 1);
  await shop.shows(/2 of 2 running machines have the current settings.\n/);

  shop.space.write("down0", "");
  await shop.shows(/web0: failed. Its program fails the health check/);
  const partial = await fix("canary", "--machine=web0,web1");
  assert.match(partial.err, /skipped, because the program on web0 is not healthy/);
  assert.match((await fix("approve")).err, /problem: the canary on shop\/prod has failed/);
  assert.doesNotMatch(await doctor(shop), /shop\/prod has no healthy machine/);

  shop.space.write("works", "two");
  await shop.shows(/web1: failed. Its program fails the health check/);
  rmSync(shop.space.path("down0"));
  assert.match(await doctor(shop), /shop\/prod has no healthy machine/);
  assert.match((await fix("canary", "--machine=web0")).err, /skipped/);
  const approval = await fix("approve", "--wait");
  assert.match(approval.err, /warning: the canary on shop\/prod cannot be repeated/);
  assert.equal(approval.status, 0, approval.err);
  assert.match((await shop.root.get("_quorate/decisions/shop/prod/1"))!.text, /"canary":"failed"/);
}

async function waitsForSlowStart(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const health = "--health '[ -e listens ]' --health-timeout 1h --min-healthy 200ms";
  assert.equal(await shop.start(0, "--watch", "sh -c 'exit 1'").status, 1);
  const run = shop.start(0, `--watch ${health}`);
  await run.prints(/the program is not healthy/);
  const canary = await startCanary(shop);
  await canary.prints(/waiting, because the program on web0 is still starting/);
  shop.space.write("listens", "");
  await canary.prints(/the canary has passed/);
}

async function ignoresOldCrash(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  shop.start(0, `--watch ${shop.healthOf(0)}`);
  assert.equal(await shop.start(0, "--watch", "false").status, 1);
  await shop.shows(/1 of 1.*Its program has crashed/s);
  assert.doesNotMatch(await doctor(shop), /shop\/prod/);
  const change = await request(shop, 1, "bad");
  assert.match((await change("canary", "--machine=web0")).err, /the canary has failed/);
  await shop.shows(/1 of 1 running machine has the current/);
  assert.match((await change("approve")).err, /problem: the canary on shop\/prod has failed/);
}

async function survivesEndInQueue(t: TestContext, end: "crash" | "stop"): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  const health = "--health '[ $GREETING = one ] || [ -e ready ]' --health-timeout 1h";
  const start = (at: number) => shop.start(at, `--watch ${health} --min-healthy 200ms`);
  const runs = [start(0), start(1)];
  await shop.shows(/2 of 2/);
  const canary = await startCanary(shop, "web0,web1");
  await shop.shows(/It is the turn of web\d. 1 is waiting/);
  const queued = (await shop.app("status")).out.includes("turn of web0") ? 1 : 0;
  await serves(shop.ports[queued]!, "one");
  if (end === "stop") runs[queued]!.child.kill("SIGTERM");
  else await fetch(`http://127.0.0.1:${shop.ports[queued]}/exit`).catch(() => {});
  assert.equal((await runs[queued]!.status) === 7, end === "crash");
  shop.space.write("ready", "");
  await canary.prints(/1 of 1 running machine has the canary/);
  start(queued);
  await canary.prints(/2 of 2 running machines have the canary.*has passed/s);
  assert.equal((await (await request(shop, 1, "two"))("approve")).status, 0);
}

async function waitsForSibling(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  // Both have the same name and executable. With the new greeting, neither is healthy before the file exists.
  const flags = "--watch --health '[ $GREETING = one ] || [ -e ready ]' --health-timeout 1h";
  const start = (at: number) =>
    shop.start(0, `${flags} --min-healthy 200ms`, `sh start.sh ${shop.ports[at]}`);
  const runs = [start(0), start(1)];
  await shop.shows(/web0: delivered.*web0: delivered/s);
  const canary = await startCanary(shop);
  await shop.shows(/It is the turn of web0. 1 is waiting/);
  await untilTrue("the turn", () => shop.startsWith("two").length > 0);
  const queued = shop.startsWith("two")[0] === `${shop.ports[0]} two` ? 1 : 0;
  runs[queued]!.child.kill("SIGTERM");
  await runs[queued]!.status;
  shop.space.write("ready", "");
  await canary.prints(/1 of 1 running machine has the canary. It cannot pass until/);
  start(queued);
  assert.equal(await canary.status, 0);
  assert.equal(shop.startsWith("two").length, 2);
}

async function keepsFailureOfAbsent(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const run = shop.start(0, `--watch ${shop.healthOf(0)}`);
  shop.space.start(
    "exec quorate render --user web:pw --app shop --env prod -o side.json --watch --report web0",
  );
  await shop.shows(/web0: delivered.*web0: delivered/s);
  const change = await request(shop, 1, "bad");
  assert.match((await change("canary", "--machine=web0")).err, /the canary has failed/);
  await shop.shows(/1 of 1 running machine has the current settings.\n/);
  run.child.kill("SIGTERM");
  await run.status;
  const weaker = await change("canary", "--machine=web0", "--hold=0s");
  assert.match(weaker.err, /the earlier failure on shop\/prod still counts.*has passed/s);
  assert.match((await change("approve")).err, /problem: .* has failed.* with at least 2 processes/);
  await change("canary", "--stop");
  shop.start(0, "--watch --min-healthy 200ms", "sleep 1000");
  await shop.shows(/web0: delivered.*web0: delivered/s);
  assert.match((await change("canary", "--machine=web0", "--hold=0s")).err, /has passed/);
  assert.equal((await change("approve")).status, 0);
}

async function countsOnlyKillsInTurn(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 3);
  // With the greeting "bad", the program freezes its `run` during the turn.
  const program = `sh -c '[ $GREETING != bad ] || { kill -STOP $PPID; touch frozen; }; while kill -0 $PPID; do sleep 0.1; done'`;
  const runs = [0, 1, 2].map((at) => shop.start(at, "--watch --min-healthy 200ms", program));
  await shop.shows(/3 of 3/);
  const statuses = await shop.root.list({ prefix: "_quorate/delivery/+shop/prod/~status/" }).all();
  /** The machine's lease runs out, and none of its later reports has arrived. */
  const expire = async (at: number): Promise<void> => {
    const { key, bytes, lease } = statuses.find(({ text }) => text.includes(`"web${at}"`))!;
    await shop.root.put(key, bytes, { lease });
    await shop.root.delete(key.replace("~status/", "~alive/"));
  };
  const canaries = { prefix: "_quorate/canaries/+shop/prod/canary" };
  runs[0]!.child.kill("SIGKILL");
  const fix = await request(shop, 1, "two");
  const lost = fix("canary", "--machine=web0", "--hold=1h");
  await untilTrue("the canary has begun", async () => (await shop.root.count(canaries)) > 0);
  await expire(0);
  assert.match((await lost).err, /skipped, because the program on web0 is not healthy/);
  assert.equal((await fix("approve")).status, 0);
  await shop.shows(/2 of 2 running machines have the current settings/);

  const change = await request(shop, 2, "bad");
  const deadly = change("canary", "--machine=web1", "--hold=1h");
  await untilTrue("the turn", () => shop.space.read("frozen") !== undefined);
  runs[1]!.child.kill("SIGKILL");
  await runs[1]!.status;
  await expire(1);
  assert.match((await deadly).err, /the canary has failed/);
  assert.match((await change("approve")).err, /problem: the canary on shop\/prod has failed/);
}

async function skipsUnderProbe(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  const flags = "--watch --health false --health-timeout 1h";
  const probed = shop.start(0, flags);
  shop.start(1, flags);
  await shop.shows(
    /web0: pending. Its program is starting.*web1: pending. Its program is starting/s,
  );
  const canary = await startCanary(shop);
  await canary.prints(/waiting, because/);
  probed.child.kill("SIGTERM");
  await canary.prints(/skipped, because its program keeps exiting/);
  // Now web0 is stopped, and web1 is not known to be healthy.
  const fix = await request(shop, 2, "three");
  const { status, err } = await fix("canary", "--machine=web0", "--timeout=1s");
  assert.match(err, /skipped, because no machine is healthy/);
  assert.equal(status, 0);
}

async function skipsInNewOutage(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const health =
    "[ ! -e hang ] || touch hung; while [ -e hang ]; do sleep 0.05; done; [ ! -e hung ]";
  shop.start(0, `--watch --health '${health}' --min-healthy 200ms`);
  await shop.shows(/1 of 1/);
  // The outage has begun, but no check has ended since.
  shop.space.write("hang", "");
  await untilTrue("a check hangs", () => shop.space.read("hung") !== undefined);
  const canary = (await request(shop, 1, "two"))("canary", "--machine=web0");
  await untilTrue("the machine has found the canary", async () =>
    (await liveReports(shop.root)).some((each) => each.canary!.revision > 0),
  );
  rmSync(shop.space.path("hang"));
  assert.match((await canary).err, /skipped, because the program on web0 is not healthy/);
}

async function remembersCanary(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  const machine = "--user web:pw --app shop --env prod --report web0";
  shop.space.start(
    `exec quorate render ${machine} -o a.json --watch --reload '! grep -q bad a.json'`,
  );
  await shop.shows(/1 of 1/);
  // Nobody follows this canary, and nobody who ends it may record a verdict.
  const revision = await putRequest(shop.root, "shop/prod/1", { "shop/prod/greeting": "bad" });
  const pointer = { version: 1, request: "shop/prod/1", revision, machines: ["web0"] };
  await shop.root.put("_quorate/canaries/+shop/prod/canary", JSON.stringify(pointer));
  const failures = { prefix: "_quorate/delivery/+shop/prod/~failed-canary-" };
  await untilTrue("the failure", async () => (await shop.root.count(failures)) > 0);
  assert.doesNotMatch((await shop.root.list(failures).all())[0]!.text, /greeting|bad/);
  await shop.release("hotfix");
  assert.equal((await shop.run("dev", "request", "withdraw", "shop/prod/1")).status, 0);
  const again = await request(shop, 2, "bad");
  assert.match((await shop.run("ann", "request", "list")).out, /its canary has failed/);
  const refused = await again("approve");
  assert.match(refused.err, /the canary on shop\/prod has failed, as its machine has recorded/);
  await shop.shows(/1 of 1/);
  assert.equal((await again("canary", "--machine=web0")).status, 1);
  const events = await eventsOf(shop, "canary");
  assert.deepEqual(events, ["started", "failed", "started", "failed", "stopped"]);
}

async function reportsFailureOfGroup(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  for (const name of ["a", "b"])
    shop.space.start(
      `exec quorate render --user root:pw shop/prod/ -o ${name}.json --watch --report ${name} --canary first --check '! grep -q bad "$QUORATE_FILE"'`,
    );
  await untilTrue("both report", async () => (await liveReports(shop.root)).length === 2);
  const revision = await putRequest(shop.root, "shop/prod/1", { "shop/prod/greeting": "bad" });
  const pointer = { version: 1, request: "shop/prod/1", revision, group: "first" };
  await shop.root.put("_quorate/canaries/first", JSON.stringify(pointer));
  for (const name of ["a", "b"]) {
    const failures = { prefix: `_quorate/delivery/${name}/~failed-canary-` };
    await untilTrue("the failure", async () => (await shop.root.count(failures)) > 0);
  }
  assert.match(await shop.admin("request", "list"), /its canary has failed on first/);
  await shop.admin("request", "canary", "shop/prod/1", "--stop");
  for (const scope of [[], ["--app=shop"]]) {
    const events = await shop.admin("events", "--kind=canary", ...scope);
    assert.equal(events.match(/"action":"failed"/g)?.length, 1, events);
    assert.match(events, /shop\/prod: A canary has failed on [ab]/);
  }
}

async function namesRefusal(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  shop.space.start(
    `exec quorate render --user web:pw --app shop --env prod -o a.json --watch --check '! grep -q bad "$QUORATE_FILE"'`,
  );
  await shop.shows(/1 of 1/);
  await shop.release("bad");
  await shop.shows(/failed. Its check command rejects/);
  assert.match(await doctor(shop), /the machines of shop\/prod refuse its settings/);
}

async function replacesInterrupted(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 3);
  // On the first machine, the check passes only with the old greeting.
  const start = (at: number) =>
    shop.start(at, `--watch --health '[ "${at}$GREETING" != 0two ]' --min-healthy 200ms`);
  const victim = start(0);
  const other = start(1);
  await shop.shows(/2 of 2/);
  other.child.kill("SIGSTOP");
  await shop.release("two");
  await serves(shop.ports[0]!, "two").finally(() => other.child.kill("SIGCONT"));
  victim.child.kill("SIGTERM");
  await victim.status;
  await shop.shows(/web1: pending. It is held back, because another machine has stopped/);
  const wait = shop.app("status", "--wait", "--machines=2");
  start(2);
  assert.equal((await wait).status, 0);
  await serves(shop.ports[1]!, "two");
  assert.deepEqual(await eventsOf(shop, "rollout"), ["interrupted", "resumed"]);
}

async function restartsWithoutGrant(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  await shop.root.auth.disallow("shop/prod/machine", { prefix: "_quorate/delivery/+shop/prod/" });
  const run = shop.start(0, "--watch --min-healthy 8s");
  await run.prints(/warning: a change restarts the program at once/);
  await shop.release("bad");
  await run.prints(/healthy with its last good settings/);
  await shop.release("two");
  await serves(shop.ports[0]!, "two");
  assert.equal(shop.startsWith("bad").length, 1);
}

async function separatesSiblings(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  // With the new greeting, the program kills its `run` during the trial.
  shop.space.write(
    "program.sh",
    `echo "$1 $GREETING" >> starts; [ "$GREETING" != two ] || exec kill -KILL $PPID; exec sleep 1000`,
  );
  const start = (at: number) =>
    shop.start(0, "--watch --min-healthy 200ms", `sh program.sh ${shop.ports[at]}`);
  const siblings = [start(0), start(1)];
  await shop.shows(/web0: delivered.*web0: delivered/s);
  await shop.release("two");
  await Promise.race(siblings.map(({ status }) => status));
  await shop.shows(/another machine has stopped or vanished/);
  assert.equal(shop.startsWith("two").length, 1);
}

async function countsFromStart(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 0);
  const { revision } = await shop.release("old");
  const statuses = { prefix: "_quorate/delivery/+shop/prod/~status/" };
  await using watch = shop.root.watch(statuses, { revision });
  // The program's first act freezes `run`, which can then report nothing more.
  const run = shop.start(0, "", "sh -c 'kill -STOP $PPID; echo started; exec sleep 1000'");
  try {
    await run.prints(/started/);
    await shop.root.put(`${statuses.prefix}later`, "");
    for await (const { key } of watch) {
      assert.doesNotMatch(key, /later/);
      break;
    }
    await shop.root.delete(`${statuses.prefix}later`);
  } finally {
    run.child.kill("SIGCONT");
  }
  await shop.shows(/web0: delivered/);
  const rotation = await shop.run(
    "ann",
    "set",
    "--app=shop",
    "--env=prod",
    "greeting=new",
    "--wait",
  );
  assert.match(rotation.err, /the program on web0 needs a restart/);
}

async function skipsForExitingProgram(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 2);
  const healthy = shop.start(1, `--watch ${shop.healthOf(1)}`);
  await shop.shows(/1 of 1/);
  // The program on web0 lives until the test ends it, with the status 0, and a supervisor starts `run` again.
  const program =
    "sh -c 'echo $GREETING >> greetings; until rm exit 2>/dev/null; do sleep 0.05; done'";
  shop.space.start(
    `while :; do quorate run --user web:pw --app shop --env prod --report web0 --allow GREETING --watch --min-healthy 1h -- ${program} || true; done`,
  );
  shop.space.start(
    "exec quorate render --user web:pw --app shop --env prod -o side.json --watch --report web0",
  );
  await shop.shows(/web0: pending. Its program is starting.*web0: delivered/s);
  const canary = await startCanary(shop);
  await canary.prints(/waiting, because/);
  shop.space.write("exit", "");
  await canary.prints(/the canary is skipped, because its program keeps exiting/);
  assert.equal(await canary.status, 0);
  const fix = await request(shop, 1, "two");
  assert.doesNotMatch(shop.space.read("greetings")!, /two/);
  await shop.shows(/web0: pending.*web0: ended. Its program has crashed/s);
  assert.doesNotMatch(await doctor(shop), /shop\/prod has no healthy machine/);
  healthy.child.kill("SIGTERM");
  await healthy.status;
  assert.match(await doctor(shop), /shop\/prod has no healthy machine/);
  assert.equal((await fix("approve")).status, 0);
  assert.match((await shop.root.get("_quorate/decisions/shop/prod/1"))!.text, /"canary":"skipped"/);
}

describe("a bad day", { concurrency: 2 }, () => {
  test("a hold is reported once, keeps files, and lets a fix skip its canary", releasesDuringHold);
  test("a canary is skipped while no machine runs, or none is healthy", releasesWhileDown);
  test(
    "changes whose canary has failed get through once no machine is healthy",
    releasesAfterFailedCanary,
  );
  test(
    "a canary waits for a program that is slow to start, also after one crash",
    waitsForSlowStart,
  );
  test("an old crash of another program neither skips nor excuses a canary", ignoresOldCrash);
  test(
    "a canary is skipped for programs that are restarted before they are healthy",
    skipsUnderProbe,
  );
  for (const end of ["crash", "stop"] as const)
    test(`after a ${end} in the queue, a canary neither fails nor passes without that machine`, (t) =>
      survivesEndInQueue(t, end));
  test("a program with the same name does not stand in for one that has ended", waitsForSibling);
  test("a canary without the program that has failed clears no failure", keepsFailureOfAbsent);
  test("a killed machine fails a canary only if it has had its turn", countsOnlyKillsInTurn);
  test("a canary is skipped if an outage has begun just before it", skipsInNewOutage);
  test("a failed canary is remembered although nobody has recorded it", remembersCanary);
  test(
    "a canary that fails on a group with plain prefixes is reported once",
    reportsFailureOfGroup,
  );
  test("the doctor names settings that every machine refuses", namesRefusal);
  test("an interrupted attempt holds a change until its machine is replaced", replacesInterrupted);
  test("replicas that nothing tells apart do not finish each other's attempts", separatesSiblings);
  test("a program counts before its first instruction", countsFromStart);
  test("a canary is skipped for a program that keeps exiting", skipsForExitingProgram);
  test("run without the grant warns, restarts at once, and goes back", restartsWithoutGrant);
});
