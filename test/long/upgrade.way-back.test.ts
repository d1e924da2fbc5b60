// The member, commands, renderers and console of 0.11.0 work on the records that only today's programs
// write, with the limits that docs/upgrade.md lists.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { cheapPasswords } from "../centre/commands/team.ts";
import { ask } from "../centre/console/test-console.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { eventsIn } from "../released/released-data.ts";
import { releases } from "../released/releases.ts";
import { projectRoot as today } from "../support/project-root.ts";
import { releasedBuild } from "./released-build.ts";
import { inProd, type Shop, startShop, timeoutFlag } from "./upgrade-shop.ts";

const released = await releasedBuild(releases["0.11.0"]);

const waitFor = (machines: number): string => `--wait --machines ${machines} ${timeoutFlag}`;

/** The program fails with 666 in its file, until the file `repaired` exists. */
const healthOf = (name: string): string =>
  `--health 'test -e repaired || ! grep -q 666 ${name}.json' --min-healthy 200ms --health-timeout 3s`;

const poolsOf = (shop: Shop): number[] =>
  ["earlier", "today"].map((name) => (shop.fileOf(name) as { pool: number }).pool);

const revisionOf = async ({ root }: Shop): Promise<number> =>
  (await root.get("shop/prod/pool"))!.modRevision;

const startServer = (): Promise<ServerProcess> =>
  ServerProcess.start({ kind: "quorate", flags: [cheapPasswords] });

async function downgrade(server: ServerProcess): Promise<void> {
  await server.end("SIGTERM");
  server.program = join(released, "bin/etcd");
  await server.restart();
}

/** Returns the words that name the new request. */
async function request(shop: Shop, build: string, file: string): Promise<string> {
  const output = await shop.apply(build, file, "--request --reason r --json");
  const [, id, revision] = /"request":"(.*?)","requestRevision":(\d+)/.exec(output)!;
  return `${id} --revision ${revision}`;
}

/** Starts the console of 0.11.0, and returns a function that reads from it as the releaser. */
async function openConsole(shop: Shop): Promise<(name: string, args?: object) => Promise<unknown>> {
  const served = shop.space.start(`exec '${join(released, "bin/quorate")}' console --listen 0`);
  await served.prints(/http:\S+\n/);
  const url = /http:\S+/.exec(served.output())![0];
  const login = await ask<string>(url, "signIn", { name: "rel", password: "pw" });
  return (name, args = {}) => ask(url, name, args, { login });
}

test("0.11.0 works next to the list of secrets and a secret that a file owns", async () => {
  await using server = await startServer();
  await using shop = await startShop(server.endpoint, released);
  const { root, run } = shop;
  const applySecret = (build: string, licence: string, status = 0): Promise<string> => {
    shop.space.write("secrets.yaml", `licence: ${licence}`);
    const flags = "--secret licence --overwrite licence";
    return run(build, `apply secrets.yaml ${inProd} ${flags}`, status);
  };
  const listed = async (): Promise<unknown> =>
    (await root.get("_quorate/applications/shop/environments/prod/secrets"))?.json();
  await root.auth.addUser("dev", "pw");
  await run(today, "app grant shop --env prod --as developer --yes dev --user root:pw");
  await applySecret(today, "one");
  assert.deepEqual(await listed(), { version: 1, names: ["licence", "password"] });
  await downgrade(server);

  assert.match(await run(released, "app update-roles --yes --user root:pw"), /nothing to do/);
  const rendered = await run(released, `render ${inProd} --user web:pw`);
  assert.deepEqual(JSON.parse(rendered), { licence: "one", password: "secret-0", pool: 0 });
  const read = await openConsole(shop);
  assert.partialDeepStrictEqual(await read("application", { name: "shop" }), {
    table: { rowCount: 3, rows: [{ name: "licence" }, { name: "password" }, { name: "pool" }] },
  });

  // It neither reads nor extends the list.
  const requested = `set ${inProd} licence=mine --request --reason r --user dev:pw`;
  assert.match(await run(today, requested, 1), /licence is a secret/);
  await run(released, requested);
  await run(released, `set ${inProd} pager=x --secret pager`);
  assert.deepEqual(await listed(), { version: 1, names: ["licence", "password"] });
  await run(today, "app update-roles --yes --user root:pw");
  assert.deepEqual(await listed(), { version: 1, names: ["licence", "pager", "password"] });

  // The run of another file leaves the secret with its owner.
  await shop.apply(released, "pool: 1");
  await applySecret(today, "two");
  // It replaces a secret that the file does not own, and the file owns none afterwards.
  await run(today, `set ${inProd} licence=rotated`);
  assert.match(await applySecret(today, "two", 1), /does not own/);
  await applySecret(released, "two");
  assert.match(await applySecret(today, "three", 1), /does not own/);
  await applySecret(today, "two");
  await applySecret(today, "three");
  assert.equal((await root.get("secrets/shop/prod/licence"))?.text, "three");
});

test("0.11.0 shows the record of an undo as a change with its reason", async () => {
  await using server = await startServer();
  await using shop = await startShop(server.endpoint, released);
  const { run } = shop;
  await shop.apply(today, "pool: 5");
  const undone = await revisionOf(shop);
  await run(today, `undo ${undone} ${inProd} --reason Slow`);
  await downgrade(server);

  assert.match(await run(released, "history shop/prod/pool --reasons"), /changed by rel.*Slow/);
  const events = eventsIn(await run(released, `events --app shop --since ${undone}`));
  assert.partialDeepStrictEqual(events, [{ kind: "change", reason: "Slow" }]);
  const read = await openConsole(shop);
  assert.partialDeepStrictEqual(await read("requests", { list: "decided" }), {
    items: [{ state: "applied", lines: [{ verb: "Changed", reason: "Slow" }] }],
  });
  assert.match(await shop.apply(released, "pool: 5", "", 1), /pool was changed by rel.*Slow/);
  await shop.apply(released, "pool: 0");
  await shop.apply(released, "pool: 1");
  await shop.apply(today, "pool: 2");
});

test("0.11.0 obeys a failed attempt and a canary's verdict, but not a machine's record of that canary", async () => {
  await using server = await startServer();
  await using shop = await startShop(server.endpoint, released);
  const { root, run, space } = shop;
  const canary = (named: string): string => `request canary ${named} --machine today --hold 0s`;
  const hasFailed = /the canary on .* has failed/;
  shop.render(today, "today", healthOf("today"));
  await run(today, `app status shop --env prod ${waitFor(1)}`);
  const failed = await request(shop, today, "pool: 666");
  assert.match(await run(today, canary(failed), 1), /the canary has failed/);
  assert.match(await run(released, `request approve ${failed}`, 1), hasFailed);
  assert.equal(await root.count({ prefix: "_quorate/delivery/+shop/prod/~failed-canary-" }), 1);
  await shop.apply(today, "pool: 6666");
  await shop.shows(today, { today: "went-back" });
  await downgrade(server);

  space.write("earlier.json", space.read("today.json")!);
  shop.render(released, "earlier", healthOf("earlier"));
  await shop.shows(released, { today: "went-back", earlier: "held" });
  assert.match(await run(released, "app status shop --env prod --wait", 1), /on today has failed/);
  assert.deepEqual(poolsOf(shop), [0, 0]);
  const read = await openConsole(shop);
  assert.partialDeepStrictEqual(await read("applicationMachines", { name: "shop" }), [
    { isHeldBack: true, running: 2, having: 0 },
  ]);
  await run(released, `undo ${await revisionOf(shop)} --readable`);
  await run(released, `app status shop --env prod ${waitFor(2)}`);
  await shop.apply(released, "pool: 0");

  // Only the machine's record is left, as if the canary's user could not write the verdict.
  await root.delete("_quorate/canaries/+shop/prod/canary~verdicts");
  const again = await request(shop, released, "pool: 666");
  await run(released, `request show ${again.split(" ")[0]}`);
  assert.match(await run(today, `request approve ${again}`, 1), hasFailed);
  // A pass of 0.11.0 does not clear that record.
  space.write("repaired", "");
  await run(released, canary(again));
  assert.match(await run(today, `request approve ${again}`, 1), hasFailed);
  await run(released, `request approve ${again} ${waitFor(2)}`);
  assert.deepEqual(poolsOf(shop), [666, 666]);

  const next = await request(shop, today, "pool: 2");
  const since = `--since ${await revisionOf(shop)}`;
  await run(today, canary(next));
  const events = eventsIn(await run(released, `events --app shop --kind canary ${since}`));
  assert.partialDeepStrictEqual(events.at(-1), { action: "cleared" });
  await run(released, `request approve ${next} ${waitFor(2)}`);
  await shop.apply(today, "pool: 3", waitFor(2));
  assert.deepEqual(poolsOf(shop), [3, 3]);
});
