// What the commands do and say while a change is held back, a canary has failed, or no machine is healthy.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, test, type TestContext } from "node:test";
import { untilTrue } from "../../support/until.ts";
import { putRequest } from "../console/canary-fleet.ts";
import { serves, startShop } from "./replicas.ts";

type Shop = Awaited<ReturnType<typeof startShop>>;

async function request(shop: Shop, number: number, greeting: string) {
  const id = `shop/prod/${number}`;
  const revision = await putRequest(shop.root, id, { "shop/prod/greeting": greeting });
  return (verb: string, ...words: string[]) =>
    shop.run("ann", "request", verb, id, `--revision=${revision}`, ...words);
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
  await shop.shows(/: went back.*: (went|held) back.*: held back/s);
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
  await shop.shows(/web0: not healthy/);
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
  await shop.shows(/web1: held back. Another machine has stopped/);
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

describe("a bad day", { concurrency: 2 }, () => {
  test("a hold is reported once, keeps files, and lets a fix skip its canary", releasesDuringHold);
  test("a canary is skipped while no machine runs, or none is healthy", releasesWhileDown);
  test("a failed canary is remembered although nobody has recorded it", remembersCanary);
  test("an interrupted attempt holds a change until its machine is replaced", replacesInterrupted);
  test("run without the grant warns, restarts at once, and goes back", restartsWithoutGrant);
});
