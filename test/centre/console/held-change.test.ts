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

test("a machine that is only held back does not tell which change has failed", async (t) => {
  await using shop = await startShop(t, "quorate", 2);
  using certificates = await makeCertificates();
  using shared = await startSharedConsole(shop.endpoint, certificates);
  const runs = [0, 1].map((at) => shop.start(at, `--watch ${shop.healthOf(at)}`));
  await shop.shows(/2 of 2/);
  await shop.release("bad");
  await shop.shows(/It went back.*It is held back/s);
  const failed = runs[(await shop.app("status")).out.includes("Went back: web0") ? 0 : 1]!;
  failed.child.kill("SIGTERM");
  await failed.status;
  const visitor = await new Visitor(shared.url, certificates).signIn("ann", "pw");
  const [prod] = await visitor.ask<MachineSummary[]>("applicationMachines", { name: "shop" });
  assert.equal(prod!.isHeldBack, true);
  assert.equal(prod!.failedChange, undefined);
});
