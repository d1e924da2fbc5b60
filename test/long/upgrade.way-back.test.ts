// The member, commands and console of 0.10.0 work on the records that only today's programs write,
// with the limits that docs/upgrade.md lists.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { cheapPasswords } from "../centre/commands/team.ts";
import { ask } from "../centre/console/test-console.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { releases } from "../released/releases.ts";
import { projectRoot as today } from "../support/project-root.ts";
import { untilTrue } from "../support/until.ts";
import { releasedBuild } from "./released-build.ts";
import { inProd, type Shop, startShop, timeoutFlag } from "./upgrade-shop.ts";

type Listed = { readonly items: readonly { readonly id: string; readonly state: string }[] };

const wait = `--wait --machines 2 ${timeoutFlag}`;

const has = async ({ root }: Shop, name: string): Promise<boolean> =>
  (await root.count({ prefix: `_quorate/delivery/+shop/prod/${name}` })) > 0;

const poolsOf = (shop: Shop): number[] =>
  ["earlier", "checked"].map((name) => (shop.fileOf(name) as { pool: number }).pool);

/** Returns the words that name the new request. */
async function request(shop: Shop, build: string, file: string): Promise<string> {
  const output = await shop.apply(build, file, "--request --reason r --json");
  const [, id, revision] = /"request":"(.*?)","requestRevision":(\d+)/.exec(output)!;
  return `${id} --revision ${revision}`;
}

async function checkConsole(shop: Shop, released: string): Promise<void> {
  const served = shop.space.start(`exec '${join(released, "bin/quorate")}' console --listen 0`);
  await served.prints(/http:\S+\n/);
  const url = /http:\S+/.exec(served.output())![0];
  const login = await ask<string>(url, "signIn", { name: "rel", password: "pw" });
  const read = <Answer>(name: string, args = {}) => ask<Answer>(url, name, args, { login });
  assert.partialDeepStrictEqual(await read("applicationMachines", { name: "shop" }), [
    { running: 2, having: 2 },
  ]);
  assert.partialDeepStrictEqual(await read("application", { name: "shop" }), {
    table: { rows: [{ name: "password" }, { name: "pool" }] },
  });
  assert.deepEqual((await read<Listed>("canaries")).items, []);
  const { items } = await read<Listed>("requests", { list: "decided" });
  assert.ok(items.some(({ id, state }) => id === "shop/prod/~applied" && state === "invalid"));
}

async function checkApprovals(shop: Shop, released: string): Promise<void> {
  const { run } = shop;
  // Only today's approval knows that this value has failed its canary.
  const again = await request(shop, released, "pool: 666");
  assert.match(await run(today, `request approve ${again}`, 1), /the canary on .* has failed/);
  await run(released, `request approve ${again}`);
  await shop.apply(released, "pool: 1", wait);
  assert.deepEqual(poolsOf(shop), [1, 1]);

  await shop.apply(today, "pool: 1");
  const next = await request(shop, today, "pool: 2");
  await run(released, `request canary ${next} --machine checked --hold 0s`);
  await run(released, `request approve ${next} ${wait}`);
  assert.deepEqual(poolsOf(shop), [2, 2]);
  // That approval has not updated the record.
  assert.match(await shop.apply(today, "pool: 3", "", 1), /pool was changed by rel/);
  await shop.apply(today, "pool: 2");
  await shop.apply(today, "pool: 3", wait);
}

test("0.10.0 works next to a record of apply, a failed canary, a failed attempt and a turn", async () => {
  const released = await releasedBuild(releases["0.10.0"]);
  await using server = await ServerProcess.start({ kind: "quorate", flags: [cheapPasswords] });
  await using shop = await startShop(server.endpoint, released);
  const { root, run } = shop;

  const recordOnly = await request(shop, today, "pool: 0");
  assert.match(await run(released, `request approve ${recordOnly}`, 1), /later release/);
  await run(today, `request approve ${recordOnly}`);

  shop.render(released, "earlier");
  const health = `--health '! grep -q 666 checked.json'`;
  const checked = shop.render(
    today,
    "checked",
    `${health} --min-healthy 200ms --health-timeout 3s`,
  );
  await run(today, `app status shop --env prod ${wait}`);

  const canary = `request canary ${await request(shop, today, "pool: 666")} --machine checked --hold 0s`;
  assert.match(await run(today, canary, 1), /the canary has failed/);
  await shop.apply(today, "pool: 6666");
  const { modRevision } = (await root.get("shop/prod/pool"))!;
  await shop.shows(today, { earlier: "delivered", checked: "went-back" });
  assert.ok(await has(shop, "~attempt-"));

  await server.end("SIGTERM");
  server.program = join(released, "bin/etcd");
  await server.restart();

  // A renderer of 0.10.0 holds nothing back, and a wait does not take the failure for a delivery.
  await shop.shows(released, { earlier: "delivered", checked: "waiting" });
  await run(released, "app status shop --env prod --wait --timeout 1s", 1);
  assert.deepEqual(poolsOf(shop), [6666, 0]);
  await run(released, `undo ${modRevision} --readable`);
  await run(released, `app status shop --env prod ${wait}`);
  assert.deepEqual(poolsOf(shop), [0, 0]);

  await checkConsole(shop, released);

  await checkApprovals(shop, released);

  checked.child.kill();
  await checked.status;
  const stuck = shop.render(today, "checked", `${health} --min-healthy 200ms --health-timeout 1h`);
  await run(today, `app status shop --env prod ${wait}`);
  await shop.apply(released, "pool: 6667");
  await untilTrue("a turn", async () => (await has(shop, "~turn-")) && poolsOf(shop)[1] === 6667);
  await shop.shows(released, { earlier: "delivered", checked: "waiting" });
  // The machine is rolled back during its turn.
  stuck.child.kill();
  await stuck.status;
  shop.render(released, "checked");
  await shop.apply(released, "pool: 4", wait);
  assert.deepEqual(poolsOf(shop), [4, 4]);
  await run(released, `apply prod.yaml ${inProd} --check`);
});
