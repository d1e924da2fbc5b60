// A failed canary blocks the approval until a later one passes, whatever has ended it.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { z } from "zod";
import { connect } from "../../../src/client/index.ts";
import { kinds, startCounterpart } from "../../client/servers.ts";
import { fill, outputOf, smallQuota } from "../../support/quorate.ts";
import { untilTrue } from "../../support/until.ts";
import { liveReports, putRequest } from "../console/canary-fleet.ts";
import { applying } from "./pipeline.ts";
import { startCluster } from "./shop.ts";

const verdictsKey = "_quorate/canaries/+shop/prod/canary~verdicts";
const blocked = /problem: the canary on shop\/prod has failed[^]*run the canary again/;

async function startShop(t: TestContext, kind: (typeof kinds)[number]) {
  const { root, run, admin, clientOf } = await startCluster(t, kind, ["rel", "web", "eve"]);
  await admin("app", "create", "shop", "--env=prod", "--yes");
  await admin("app", "grant", "shop", "--env=prod", "--as=releaser", "rel", "--yes");
  await admin("app", "grant", "shop", "--env=prod", "--as=machine", "web", "--yes");
  await admin(...applying("pool: 5"));
  const saidTo = async (user: string, status: number, ...words: string[]) => {
    const result = await run(user, "request", ...words);
    assert.equal(result.status, status, result.out + result.err);
    return result.out + result.err;
  };
  let count = 0;
  return {
    root,
    admin,
    saidTo,
    said: (status: number, ...words: string[]) => saidTo("rel", status, ...words),
    request: async (key: string, value: string): Promise<[string, string]> => {
      const id = key.replace(/[^/]*$/, String(++count));
      return [id, `--revision=${await putRequest(root, id, { [key]: value })}`];
    },
    start: async (report: string, poolMax = 50) => {
      const schema = z.object({ pool: z.int().max(poolMax), mode: z.enum(["on"]).optional() });
      const settings = await clientOf("web").settings({ app: "shop", env: "prod", schema, report });
      await run("rel", "app", "status", "shop", "--env=prod", "--wait");
      return settings;
    },
  };
}

for (const kind of kinds) {
  test(`a failure outlasts its canary and its request, until one passes (${kind})`, async (t) => {
    const { root, said, request, start } = await startShop(t, kind);
    await using _small = await start("small");
    await using large = await start("large", 100);
    const first = await request("shop/prod/pool", "70");
    await said(1, "canary", ...first, "--machine=small");
    assert.match(await said(1, "approve", ...first), blocked);
    assert.match(
      await said(1, "show", first[0]),
      /has failed, as recorded at .* small: failed. The keys do not fit/,
    );
    assert.match(await said(0, "list"), /its canary has failed on shop\/prod/);
    assert.doesNotMatch((await root.get(verdictsKey))!.text, /pool/);
    await said(0, "withdraw", first[0]);

    await said(0, "show", (await request("shop/prod/pool", "40"))[0]);
    const again = await request("shop/prod/pool", "70");
    assert.match(await said(1, "approve", ...again), blocked);
    // It is green, but is stopped before its hold is over.
    const holding = said(1, "canary", ...again, "--machine=large", "--hold=1h");
    await untilTrue("the canary", () => large.value.pool === 70);
    await root.put("shop/prod/pool", "5");
    await holding;
    const last = await request("shop/prod/pool", "70");
    assert.match(await said(1, "approve", ...last), blocked);
    await said(0, "canary", ...last, "--machine=large", "--hold=0s");
    assert.match((await root.get(verdictsKey))!.text, /"verdicts":\[\]/);
    assert.doesNotMatch(await said(0, "approve", ...last), /canary/);
  });

  test(`a stop, a replacement and a rejection record a failure (${kind})`, async (t) => {
    const { said, admin, request, start } = await startShop(t, kind);
    await using _steady = await start("steady");
    const other = await request("shop/prod/pool", "6");
    const ends = [
      (id: string) => said(0, "canary", id, "--stop"),
      (id: string) => said(0, "reject", id, "--reason=it fails"),
      () => said(0, "canary", ...other, "--machine=steady", "--hold=0s", "--replace"),
    ];
    for (const [at, end] of ends.entries()) {
      const named = await request("shop/prod/pool", `1${at}`);
      {
        await using _exiting = await start(`web${at}`);
        await said(0, "canary", ...named, `--machine=web${at}`, "--hold=0s");
      }
      await end(named[0]);
      const again = await request("shop/prod/pool", `1${at}`);
      assert.match(await said(1, "approve", ...again), blocked);
    }
    const overridden = await request("shop/prod/pool", "12");
    await said(0, "approve", ...overridden, "--override-check");
    const history = await admin("history", "shop/prod/pool", "--reasons");
    assert.match(history, /approved by rel \(\w+, overrode a failed canary\)/);
  });
}

test("a canary that repairs an invalid setting passes, and one that leaves it fails", async (t) => {
  const { root, said, request, start } = await startShop(t, "quorate");
  await using small = await start("small");
  await root.put("shop/prod/pool", "70");
  await untilTrue("the refusal", async () => {
    const statuses = await root.list({ prefix: "_quorate/delivery/" }).all();
    return statuses.some(({ text }) => text.includes("invalid-settings"));
  });
  const other = await request("shop/prod/mode", "on");
  assert.match(
    await said(1, "canary", ...other, "--machine=small"),
    /small: failed. The keys do not fit/,
  );
  const fix = await request("shop/prod/pool", "7");
  await said(0, "canary", ...fix, "--machine=small", "--hold=0s");
  assert.equal(small.value.pool, 7);
  await said(0, "approve", ...fix);
});

test("the approver of a shared setting learns of its canary, or that it is hidden", async (t) => {
  const { root, admin, said, saidTo, request, start } = await startShop(t, "quorate");
  await admin("app", "grant", "shop", "--as=shared", "eve", "--yes");
  await using _web = await start("web1");
  const named = await request("shop/shared/mode", "off");
  await saidTo("root", 1, "canary", ...named, "--machine=web1");
  assert.match(await saidTo("eve", 1, "approve", ...named), blocked);

  // A machine of 0.11.0 stores no failure of its own.
  await root.delete({ prefix: "_quorate/delivery/+shop/prod/~failed-canary-" });
  const { text } = (await root.get(verdictsKey))!;
  await root.put(verdictsKey, "{");
  assert.match(await said(0, "show", named[0]), /warning: it is unknown whether .* is damaged/);
  await root.put(verdictsKey, text);

  const [role] = await root.auth.rolesOf("eve");
  await root.auth.disallow(role!, { prefix: "_quorate/canaries/+shop/prod/" });
  assert.match(
    await saidTo("eve", 0, "approve", ...named),
    /warning: it is unknown whether a canary has failed on shop\/prod, because you may not read/,
  );
});

test("a full cluster does not keep a failed canary running", async (t) => {
  const { endpoint } = await startCounterpart(t, { kind: "etcd" }, smallQuota);
  await using etcd = connect({ endpoints: endpoint });
  await etcd.put("prod/a", "1");
  const revision = await putRequest(etcd, "prod/1", { "prod/a": "2" });
  {
    await using _exiting = await etcd.settings("prod/", { report: "web1", canary: "first" });
    await untilTrue("its status", async () => (await liveReports(etcd)).length > 0);
    const flags = [`--revision=${revision}`, "--group=first", "--hold=0s"];
    await outputOf(etcd, "request", "canary", "prod/1", ...flags);
  }
  await fill(etcd);
  await outputOf(etcd, "request", "canary", "prod/1", "--stop");
  assert.equal(await etcd.get("_quorate/canaries/first"), undefined);
});
