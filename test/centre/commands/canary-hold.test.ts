// A renderer with a health check whose program needs its canary, while other settings fail.
import assert from "node:assert/strict";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, test, type TestContext } from "node:test";
import { putRequest } from "../console/canary-fleet.ts";
import { serves, startShop } from "./replicas.ts";

const id = "shop/prod/1";

async function survivesFailedChange(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  const [port] = shop.ports;
  await shop.root.put("shop/prod/host", "old");
  shop.manage(0);
  const render = () => shop.render(0, `${shop.healthOf(0)} --health-timeout 3s`);
  const first = render();
  await shop.shows(/1 of 1/);
  const revision = await putRequest(shop.root, id, { "shop/prod/host": "new" });
  const request = (verb: string, ...words: string[]) =>
    shop.run("ann", "request", verb, id, `--revision=${revision}`, ...words);
  assert.equal((await request("canary", "--machine=web0", "--hold=0s")).status, 0);
  const hasCanary = async (): Promise<void> => {
    await serves(port!, "one");
    assert.match(shop.space.read(`${port}.json`)!, /"new"/);
  };

  await shop.release("bad");
  await first.prints(/healthy with its last good settings/);
  await hasCanary();
  const directory = join(shop.space.stateHome, "quorate");
  const saved = readdirSync(directory).find((name) => name.endsWith(".canary"))!;
  assert.equal(statSync(join(directory, saved)).mode & 0o777, 0o600);

  first.child.kill("SIGTERM");
  await first.status;
  assert.equal((await request("approve", "--override-check")).status, 0);
  const second = render();
  await second.prints(/healthy with its last good settings/);
  await hasCanary();
  assert.ok(!readdirSync(directory).includes(saved));

  await shop.release("one");
  await shop.shows(/1 of 1 running machine has the current/);
  await hasCanary();
}

async function failsRepair(t: TestContext): Promise<void> {
  await using shop = await startShop(t, "quorate", 1);
  shop.manage(0);
  shop.render(0, `${shop.healthOf(0)} --health-timeout 3s`);
  await shop.shows(/1 of 1/);
  await shop.root.put("shop/prod/greeting/more", "collides");
  await shop.shows(/failed. The keys do not fit/);
  const set = ["set", "--app=shop", "--env=prod", "--delete=greeting/more", "greeting=bad"];
  const { out } = await shop.run("ann", ...set, "--request", "--reason=repair", "--json");
  const made = JSON.parse(out) as { request: string; requestRevision: number };
  const request = (verb: string, ...words: string[]) =>
    shop.run("ann", "request", verb, made.request, `--revision=${made.requestRevision}`, ...words);
  const canary = await request("canary", "--machine=web0", "--timeout=60s");
  assert.match(canary.err, /web0: failed. It went back.*the canary has failed/s);
  const approval = await request("approve");
  assert.match(approval.out + approval.err, /the canary on .* has failed/);
  assert.equal(approval.status, 1);
}

describe("a canary with a health check", { concurrency: 2 }, () => {
  test("outlasts a failed change, a restart and its approval", survivesFailedChange);
  test("that repairs invalid keys can fail, and then blocks the approval", failsRepair);
});
