// Seeded sequences of the centre's operations on the in-memory server, checked for the properties.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { seedsFrom } from "../../support/seed.ts";
import { CommandDriver } from "./command-driver.ts";
import { ConsoleDriver } from "./console-driver.ts";
import { LibraryDriver } from "./library-driver.ts";
import { runScenario } from "./scenario.ts";
import { assertNoViolation } from "./search.ts";
import { Site } from "./site.ts";
import type { Step } from "./steps.ts";

const site = await Site.start("memory");
after(() => site[Symbol.asyncDispose]());

test("the operations keep the properties", () =>
  assertNoViolation({ site, driver: new LibraryDriver(site) }, seedsFrom(1, { count: 12 }), {
    library: ["apply", "set", "import", "promote", "approve", "undo", "canary"],
  }));

test("the console shows the same plans, and keeps the properties", () =>
  assertNoViolation({ site, driver: new ConsoleDriver(site) }, seedsFrom(20, { count: 3 }), {
    console: ["approve", "undo"],
  }));

test("the commands show the same plans, and keep the properties", () =>
  assertNoViolation({ site, driver: new CommandDriver(site) }, seedsFrom(30, { count: 3 }), {
    commands: ["apply", "undo"],
  }));

const licence = { kind: "set", env: "prod", values: { licence: '"hush-1-x"' } } as const;

const movedAndDeleted: readonly Step[] = [
  { do: licence },
  { do: { ...licence, secret: ["licence"] } },
  { do: { kind: "set", env: "prod", values: {}, deleted: ["licence"] } },
];

const piped = (value: string, overwrite: readonly string[] = ["licence"]): Step => ({
  do: { kind: "apply", env: "prod", file: { licence: value }, secret: ["licence"], overwrite },
});

/** Few seeds reach these. */
const rareScenarios: Record<string, readonly Step[]> = {
  "a setting moves to the secrets, and is deleted there": movedAndDeleted,
  "a moved setting is reverted after the secret's deletion": [
    ...movedAndDeleted,
    { do: { kind: "revert", key: "shop/prod/licence" } },
  ],
  "a moved setting is undeleted after the secret's deletion": [
    ...movedAndDeleted,
    { do: { kind: "undelete", key: "shop/prod/licence" } },
  ],
  "a removed environment's secrets become another one's settings": [
    { do: { kind: "misdefine", env: "prod", mistake: "left secrets" } },
  ],
  "an environment is removed, and then its secrets become another one's settings": [
    { do: { kind: "define", environments: ["staging"] } },
    { do: { kind: "misdefine", env: "prod", mistake: "left secrets" } },
  ],
  "an environment without secrets is given the empty prefix of another": [
    { event: "delete", key: "secrets/shop/staging/db/password" },
    { do: { kind: "misdefine", env: "prod-eu", mistake: "shared secrets" } },
  ],
  "a secret that must be a string is given a null": [
    { do: { kind: "apply", env: "prod", file: { licence: "null" }, schema: "licence" } },
    { do: { ...licence, values: { licence: "null" } } },
    { do: { kind: "import", prefix: "secrets/shop/prod/", file: { licence: "null" } } },
  ],
  "a name has two spellings in an environment": [
    { event: "put", key: "shop/prod/db.host", text: "by hand" },
    { do: { kind: "promote", from: "staging", to: "prod", names: ["db/host"] } },
    { do: { kind: "set", env: "prod", values: { "db/host": '"other"' } } },
    { do: { kind: "promote", from: "prod", to: "staging", names: ["db/host"] } },
  ],
  "an import excludes a name in another spelling": [
    { do: { kind: "import", prefix: "shop/shared/", file: { "db.host": "1" }, exclude: ["db/*"] } },
  ],
  "a user who may not read the definition excludes a name": [
    {
      do: {
        kind: "import",
        prefix: "secrets/shop/prod/",
        file: { "db/password": '"hush-2-x"' },
        exclude: ["db/*"],
      },
      user: "outsider",
    },
  ],
  "a pipeline's rotation of a secret is reverted": [
    piped('"hush-1-x"'),
    piped('"hush-2-x"'),
    piped('"hush-1-x"'),
  ],
  "a pipeline runs again after its secret was deleted": [
    piped('"hush-1-x"'),
    { do: { kind: "set", env: "prod", values: {}, deleted: ["licence"] } },
    piped('"hush-2-x"', []),
  ],
  "a developer sets a name that is a secret in another environment": [
    { do: { ...licence, secret: ["licence"] } },
    { do: { ...licence, env: "staging", values: { licence: '"hush-2-x"' } }, user: "developer" },
  ],
  "a developer sets the value of a setting that a secret overrides": [
    { do: licence },
    { do: { kind: "import", prefix: "secrets/shop/prod/", file: { licence: '"hush-2-x"' } } },
    { do: { ...licence, notSecret: ["licence"] }, user: "developer" },
  ],
  "a user undoes a change of which they may read nothing": [
    { do: licence },
    { do: { kind: "undo" }, user: "outsider" },
  ],
};

for (const [name, steps] of Object.entries(rareScenarios))
  for (const Driver of [LibraryDriver, ConsoleDriver, CommandDriver])
    test(`${name} (${Driver.name})`, async () => {
      const violations = await runScenario({ site, driver: new Driver(site) }, steps);
      assert.deepEqual(
        violations.map(({ signature }) => signature),
        [],
      );
    });
