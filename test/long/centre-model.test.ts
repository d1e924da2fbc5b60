// The long runs of the centre's model.
import { test } from "node:test";
import { CommandDriver } from "../centre/model/command-driver.ts";
import { ConsoleDriver } from "../centre/model/console-driver.ts";
import { LibraryDriver } from "../centre/model/library-driver.ts";
import { assertNoViolation } from "../centre/model/search.ts";
import { Site } from "../centre/model/site.ts";
import { seedsFrom } from "../support/seed.ts";

const usual = ["set", "import", "promote", "approve", "undo"] as const;

test("the operations keep the properties in many scenarios", async () => {
  await using site = await Site.start("memory");
  const seeds = seedsFrom(100, { count: 120 });
  await assertNoViolation({ site, driver: new LibraryDriver(site) }, seeds, {
    library: [...usual, "apply", "reject", "revert", "undelete", "canary", "stop canary", "grant"],
  });
});

test("the console keeps the properties in many scenarios", async () => {
  await using site = await Site.start("memory");
  const seeds = seedsFrom(300, { count: 20 });
  await assertNoViolation({ site, driver: new ConsoleDriver(site) }, seeds, { console: usual });
});

test("the commands keep the properties in many scenarios", async () => {
  await using site = await Site.start("memory");
  await assertNoViolation(
    { site, driver: new CommandDriver(site) },
    seedsFrom(400, { count: 20 }),
    {
      commands: [...usual, "apply"],
    },
  );
});
