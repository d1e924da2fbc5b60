// A few of the model's scenarios, through the commands on Go's etcd.
import { test } from "node:test";
import { seedsFrom } from "../../support/seed.ts";
import { CommandDriver } from "../model/command-driver.ts";
import { assertNoViolation } from "../model/search.ts";
import { Site } from "../model/site.ts";

test("on Go's etcd, the commands keep the properties", async () => {
  await using site = await Site.start("etcd");
  await assertNoViolation({ site, driver: new CommandDriver(site) }, seedsFrom(1, { count: 3 }), {
    commands: ["apply", "undo"],
  });
});
