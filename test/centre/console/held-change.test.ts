// What each role is told about a change that is held back.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MachineSummary } from "../../../src/centre/console/server/index.ts";
import { startShop } from "../commands/replicas.ts";
import { makeCertificates, startSharedConsole, Visitor } from "./team.ts";

test("every role sees a hold, but only who can see all changes is told its revision", async (t) => {
  await using shop = await startShop(t, "quorate", 1);
  using certificates = await makeCertificates();
  using shared = await startSharedConsole(shop.endpoint, certificates);
  const holdFor = async (user: string) => {
    const visitor = await new Visitor(shared.url, certificates).signIn(user, "pw");
    const [prod] = await visitor.ask<MachineSummary[]>("applicationMachines", { name: "shop" });
    assert.equal(prod!.isHeldBack, true);
    return prod!.failedChange;
  };
  shop.start(0, `--watch ${shop.healthOf(0)}`);
  await shop.shows(/1 of 1/);
  const { revision } = await shop.release("bad");
  await shop.shows(/It went back/);
  const key = "shop/prod/greeting";
  assert.deepEqual(await holdFor("ann"), { revision, keys: [key], keysText: key });
  assert.equal(await holdFor("dev"), undefined);

  await shop.root.compact((await shop.root.put("other", "")).revision);
  assert.equal(await holdFor("ann"), undefined);
});
