// What a failed canary leaves behind when one of its processes has ended, and what clears that.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, test } from "node:test";
import { openCentre, renewRequest } from "../../../src/centre/operations/index.ts";
import { nodeClock } from "../../../src/io/host/node/index.ts";
import { startShop } from "./replicas.ts";

type Shop = Awaited<ReturnType<typeof startShop>>;

const both = /web0: delivered.*web0: delivered/s;
const apply = (shop: Shop, greeting: string): Promise<string> => {
  shop.space.write("prod.yaml", `greeting: ${greeting}`);
  return shop.space.run(
    "quorate apply prod.yaml --user ann:pw --app shop --env prod --overwrite greeting --request --reason test --json 2>/dev/null",
  );
};

/** Requests the greeting "two". */
async function request(shop: Shop) {
  const opened = JSON.parse(await apply(shop, "two")) as Record<string, string>;
  const id = opened["request"]!;
  const start = (verb: string, words = "") =>
    shop.space.start(
      `exec quorate request ${verb} ${id} --user root:pw --revision ${opened["requestRevision"]} ${words}`,
    );
  return { id, start };
}

/** The machine web0 has two renderers, and a canary that is green on both. */
async function greenCanary(shop: Shop, flags = "") {
  const machine = `--user web:pw --app shop --env prod --report web0 --watch ${flags}`;
  const render = (file: string) => shop.space.start(`exec quorate render ${machine} -o ${file}`);
  render("api.json");
  const worker = render("worker.json");
  await shop.shows(both);
  const change = await request(shop);
  const canary = change.start("canary", "--machine web0 --hold 1h");
  await canary.prints(/1 of 1 running machine has the canary/);
  return { change, canary, worker, render };
}

/** The console's "Request again". */
async function renew({ root }: Shop, id: string): Promise<void> {
  const centre = openCentre({
    etcd: root,
    clock: nodeClock,
    newUuid: randomUUID,
    identify: () =>
      Promise.resolve({
        user: { kind: "named", name: "root" },
        permissions: { kind: "unlimited" },
      }),
    showsSecrets: false,
  });
  await (await renewRequest(centre, { id: Buffer.from(id), reason: "again" })).run();
}

const blocked = /problem: the canary on shop\/prod has failed.* 2 processes/;

const endings: Record<string, (shop: Shop, id: string) => Promise<unknown>> = {
  "a hotfix and a withdrawal": async (shop, id) => {
    await shop.release("hotfix");
    assert.equal((await shop.run("ann", "request", "withdraw", id)).status, 0);
  },
  "a later apply": (shop) => apply(shop, "three"),
  "a hotfix and a renewal": async (shop, id) => {
    await shop.release("hotfix");
    await renew(shop, id);
  },
};

describe("a failed canary", { concurrency: 2 }, () => {
  for (const flags of ["", "--no-record"])
    test(`is not cleared by a weaker trial ${flags}`.trim(), async (t) => {
      await using shop = await startShop(t, "quorate", 0);
      const { change, canary, worker, render } = await greenCanary(shop, flags);
      worker.child.kill("SIGTERM");
      assert.equal(await canary.status, 1);
      render("worker.json");
      await shop.shows(both);
      const weaker = change.start("canary", "--machine web0 --hold 0s");
      await weaker.prints(/still counts, because .* at least 2 processes and a hold of 1h/);
      assert.equal(await weaker.status, 0);
      await change.start("approve").prints(blocked);
    });

  for (const [name, end] of Object.entries(endings))
    test(`that nobody has followed still counts after ${name}`, async (t) => {
      await using shop = await startShop(t, "quorate", 0);
      const { change, canary, worker } = await greenCanary(shop);
      canary.child.kill("SIGKILL");
      await canary.status;
      worker.child.kill("SIGTERM");
      await worker.status;
      await end(shop, change.id);
      await (await request(shop)).start("approve").prints(blocked);
    });
});
