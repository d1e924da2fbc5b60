// What a failed canary leaves behind when one of its processes has ended, and what clears that.
import assert from "node:assert/strict";
import { describe, test, type TestContext } from "node:test";
import { putRequest } from "../console/canary-fleet.ts";
import { startShop } from "./replicas.ts";

/** The machine web0 has two renderers, and a canary that is green on both. */
async function greenCanary(t: TestContext, flags = "") {
  const shop = await startShop(t, "quorate", 0);
  t.after(() => shop[Symbol.asyncDispose]());
  const machine = `--user web:pw --app shop --env prod --report web0 --watch ${flags}`;
  const render = (file: string) => shop.space.start(`exec quorate render ${machine} -o ${file}`);
  const both = /web0: delivered.*web0: delivered/s;
  render("api.json");
  const worker = render("worker.json");
  await shop.shows(both);
  const request = async (id: string) => {
    const revision = await putRequest(shop.root, id, { "shop/prod/greeting": "two" });
    return (verb: string, words = "") =>
      shop.space.start(
        `exec quorate request ${verb} ${id} --user ann:pw --revision ${revision} ${words}`,
      );
  };
  const change = await request("shop/prod/1");
  const canary = change("canary", "--machine web0 --hold 1h");
  await canary.prints(/1 of 1 running machine has the canary/);
  const startWorker = async (): Promise<void> => {
    render("worker.json");
    await shop.shows(both);
  };
  return { shop, request, change, canary, worker, startWorker };
}

describe("a failed canary", { concurrency: 2 }, () => {
  for (const flags of ["", "--no-record"])
    test(`is not cleared by a weaker trial ${flags}`.trim(), async (t) => {
      const { change, canary, worker, startWorker } = await greenCanary(t, flags);
      worker.child.kill("SIGTERM");
      assert.equal(await canary.status, 1);
      await startWorker();
      const weaker = change("canary", "--machine web0 --hold 0s");
      await weaker.prints(/still counts, because .* at least 2 processes and a hold of 1h/);
      assert.equal(await weaker.status, 0);
      await change("approve").prints(/problem: the canary on shop\/prod has failed/);
    });

  test("is recorded although nobody has followed it, and a hotfix has suspended it", async (t) => {
    const { shop, request, canary, worker } = await greenCanary(t);
    canary.child.kill("SIGKILL");
    await canary.status;
    worker.child.kill("SIGTERM");
    await worker.status;
    await shop.release("hotfix");
    assert.equal((await shop.run("ann", "request", "withdraw", "shop/prod/1")).status, 0);
    const again = await request("shop/prod/2");
    await again("approve").prints(/problem: the canary on shop\/prod has failed.* 2 processes/);
  });
});
