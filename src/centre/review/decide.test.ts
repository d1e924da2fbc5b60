// `decide` without a server: one case for each rule on secrets, and properties that need no rule.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fc } from "../../../test/support/fast-check.ts";
import { seedsFrom } from "../../../test/support/seed.ts";
import { decide, type Decision } from "./decide.ts";
import { type Asked, intentOf, snapshotOf, type Values, type World } from "./snapshot.fixture.ts";

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

function decided(world: World, asked: Asked): Decision {
  const snapshot = snapshotOf(world);
  return decide(snapshot, intentOf(world, snapshot, asked), (tasks) => tasks.map((task) => task()));
}

const blockersOf = ({ findings }: Decision): string[] =>
  [...new Set(findings.filter(({ blocks }) => blocks).map(({ kind }) => kind))].sort();

/** The kinds that block, or else the writes, without the application's name. */
function verdictOf(world: World, asked: Asked): string[] {
  const decision = decided(world, asked);
  const blockers = blockersOf(decision);
  if (blockers.length > 0) return blockers;
  return decision.changes
    .map(
      ({ key, wanted }) =>
        `${text(key).replace(`${world.app ?? "shop"}/prod/`, "")}${wanted ? `=${text(wanted.value)}` : ""}`,
    )
    .sort();
}

/** Returns the world after a run whose file has all that is stored. */
function owned(world: World): World {
  const values = { ...world.settings, ...world.secrets };
  return { ...world, record: decided(world, { kind: "files", values }).recording?.write?.value };
}

const writeOnly = { properties: { a: { writeOnly: true } } };
const stored = { secrets: { a: "old" } };
const edit = (more: Partial<Asked> = {}): Asked => ({
  kind: "edit",
  values: { a: "new" },
  ...more,
});
const file = (more: Partial<Asked> = {}): Asked => edit({ kind: "files", ...more });

const cases: Record<string, [World, Asked, string[]]> = {
  "an ordinary name is a setting": [{}, edit(), ["a=new"]],
  "a listed name is a secret": [{ listed: ["a"] }, edit(), ["secrets/a=new"]],
  "a writeOnly name is a secret": [{ schema: writeOnly }, edit(), ["secrets/a=new"]],
  "every spelling of a listed name is a secret": [
    { listed: ["db/a"] },
    edit({ values: { "db.a": "x" } }),
    ["secrets/db.a=x"],
  ],
  "--not-secret does not replace a stored secret": [
    stored,
    edit({ notSecret: ["a"] }),
    ["misplaced-secret"],
  ],
  "--not-secret makes a setting of a deleted secret": [
    { listed: ["a"] },
    edit({ notSecret: ["a"] }),
    ["a=new"],
  ],
  "a secret is not requested": [stored, edit({ isRequest: true }), ["misplaced-secret"]],
  "a request that has become a secret's is not approved": [
    stored,
    edit({ kind: "requested" }),
    ["misplaced-secret"],
  ],
  "a file's blank leaves a secret alone": [stored, file({ values: { a: "" } }), []],
  "a file's other value is a conflict": [stored, file(), ["secret-conflict"]],
  "a file does not overwrite somebody else's secret": [
    stored,
    file({ overwrite: ["a"] }),
    ["secret-conflict"],
  ],
  "a file needs the name of its own secret": [owned(stored), file(), ["secret-conflict"]],
  "a file overwrites its own secret by name": [
    owned(stored),
    file({ overwrite: ["a"] }),
    ["secrets/a=new"],
  ],
  "a pattern names a secret": [owned(stored), file({ overwrite: ["a*"] }), ["secrets/a=new"]],
  "a file's blank does not hide an inherited secret": [
    { shared: { a: "old" }, schema: writeOnly },
    file({ values: { a: "" } }),
    [],
  ],
  "a file's other value does not hide an inherited secret": [
    { shared: { a: "old" }, schema: writeOnly },
    file(),
    ["secret-conflict"],
  ],
  "pruning names no secret": [
    { ...stored, settings: { b: "1" } },
    file({ values: { b: "1" }, prunes: true }),
    [],
  ],
  "the guess asks": [{}, edit({ values: { password: "x" } }), ["looks-secret"]],
  "another environment's list asks": [{ listedInStaging: ["a"] }, edit(), ["looks-secret"]],
  "an approval does not ask": [
    {},
    { kind: "requested", values: { password: "x" } },
    ["password=x"],
  ],
  "the guess does not decide what is pruned": [
    owned({ settings: { b: "1", token: "x" } }),
    file({ values: { b: "1" }, prunes: true }),
    ["token"],
  ],
  "a restore leaves a secret out": [
    stored,
    { kind: "restore", values: { a: "x", b: "1" } },
    ["b=1"],
  ],
  "a list has one form": [
    { settings: { a: "[1]" } },
    edit({ values: { "a[0]": "2" } }),
    ["mixed-list"],
  ],
  "a file's form of a list replaces the other": [
    owned({ settings: { "a[0]": "1" } }),
    file({ values: { a: "[2]" } }),
    ["a=[2]", "a[0]"],
  ],
};

for (const [name, [world, asked, expected]] of Object.entries(cases))
  test(name, () => assert.deepEqual(verdictOf(world, asked), expected));

test("the decision that stores a secret lists its name", () => {
  const { records } = decided(stored, edit({ values: { "b[0]": "x" }, secret: ["b[0]"] }));
  assert.deepEqual(
    records.map(({ value }) => text(value!)),
    ['{"version":1,"names":["a","b"]}'],
  );
});

const names = [
  "pool",
  "db/host",
  "db/password",
  "licence",
  "sort/key",
  "app.conf",
  "nodes[0]",
  "größe",
  "max-size",
];
const someNames = fc.subarray(names, { maxLength: 3 });
/** Each value that is not blank says where it is from. */
const valuesOf = (origin: string): fc.Arbitrary<Values> =>
  fc.dictionary(
    fc.constantFrom(...names),
    fc.nat(3).map((number) => (number === 0 ? "" : `${origin}-${number}`)),
    { maxKeys: 3, noNullPrototype: true },
  );

const worlds: fc.Arbitrary<World> = fc
  .record({
    fields: fc.record({
      format: fc.constantFrom("json", "yaml", "properties"),
      files: fc.constantFrom([], ["app.conf"]),
      differ: someNames,
    }),
    shared: valuesOf("shared"),
    settings: valuesOf("setting"),
    secrets: valuesOf("hush"),
    listed: someNames,
    listedInStaging: someNames,
    schema: fc.constantFrom({}, { properties: { licence: { writeOnly: true } } }),
    hasNeighbour: fc.boolean(),
  })
  .map((world) => ({ ...world, settings: { ...world.settings, level: "info" } }));

const asks: fc.Arbitrary<Asked> = fc.record({
  kind: fc.constantFrom("files", "edit", "import"),
  values: valuesOf("given").map((values) => ({ ...values, level: "debug" })),
  secret: fc.subarray(names, { maxLength: 1 }),
  notSecret: someNames,
  overwrite: someNames,
  prunes: fc.boolean(),
  isRequest: fc.boolean(),
});

function forAll(check: (world: World, asked: Asked) => void): void {
  for (const seed of seedsFrom(1, { count: 1 }))
    fc.assert(fc.property(worlds, asks, check), { seed, numRuns: 400 });
}

test("renaming the application changes no verdict", () =>
  forAll((world, asked) => {
    for (const app of ["api-keys", "reset-password"])
      assert.deepEqual(verdictOf({ ...world, app }, asked), verdictOf(world, asked));
  }));

test("respelling a name changes no verdict", () =>
  forAll((world, asked) => {
    const respelled = <Value>(value: Value): Value =>
      JSON.parse(JSON.stringify(value).replaceAll("db/", "db.")) as Value;
    assert.deepEqual(
      blockersOf(decided(respelled(world), respelled(asked))),
      blockersOf(decided(world, asked)),
    );
    const { listed, listedInStaging, secrets } = respelled(world);
    const mixed = {
      ...world,
      listed: listed!,
      listedInStaging: listedInStaging!,
      secrets: secrets!,
    };
    assert.deepEqual(blockersOf(decided(mixed, asked)), blockersOf(decided(world, asked)));
  }));

test("storing a list in its other form changes no verdict", () =>
  forAll((world, asked) => {
    const whole = <Value>(value: Value): Value =>
      JSON.parse(JSON.stringify(value).replaceAll("nodes[0]", "nodes")) as Value;
    assert.deepEqual(verdictOf(whole(world), whole(asked)).length, verdictOf(world, asked).length);
    assert.deepEqual(
      blockersOf(decided(whole(world), whole(asked))),
      blockersOf(decided(world, asked)),
    );
  }));

test("a developer's request passes only if it writes what a releaser's would, apart from what is not compared", () =>
  forAll((world, given) => {
    const asked = { ...given, isRequest: true };
    const developer = decided({ ...world, role: "developer" }, asked);
    const isUncompared = developer.findings.some(
      ({ kind, key }) => kind === "not-compared" && key !== undefined,
    );
    if (blockersOf(developer).length > 0 || isUncompared) return;
    assert.deepEqual(verdictOf({ ...world, role: "developer" }, asked), verdictOf(world, asked));
  }));

test("an edit and an import have the same effect, apart from stored secrets", () =>
  forAll((given, asked) => {
    const { licence: _, ...settings } = given.settings!;
    const world = { ...given, settings, secrets: {}, listed: [] };
    // A file's blank does not name its key, and only an edit names a setting that differs on purpose.
    if (Object.values(asked.values).includes("")) return;
    const overwrite = names;
    assert.deepEqual(
      verdictOf(world, { ...asked, overwrite, kind: "import" }),
      verdictOf(world, { ...asked, overwrite, kind: "edit" }),
    );
  }));

test("a value that is given as a secret is written nowhere else, and is in no finding", () =>
  forAll((world, asked) => {
    const decision = decided(world, asked);
    assert.doesNotMatch(
      decision.findings.map((each) => each.text).join(),
      /(hush|given|setting|shared)-\d/,
    );
    if (blockersOf(decision).length > 0) return;
    const secret = [...asked.secret!, ...Object.keys(world.secrets!)];
    for (const { key, wanted } of decision.changes) {
      const isSecret = secret.some((name) => text(key) === `shop/prod/${name}`);
      assert.ok(!isSecret || wanted === undefined || wanted.value.length === 0, text(key));
      assert.ok(!asked.isRequest || !text(key).startsWith("secrets/"), text(key));
    }
  }));

test("a file changes a stored secret, or an excluded name, only if it names it", () =>
  forAll((before, given) => {
    const world = owned(before);
    const exclude = given.notSecret!.filter((name) => !given.overwrite!.includes(name));
    const asked: Asked = { ...given, kind: "files", exclude };
    const decision = decided(world, asked);
    if (blockersOf(decision).length > 0) return;
    for (const { key, current } of decision.changes) {
      const name = text(key).replace(/^(secrets\/)?shop\/prod\//, "");
      assert.ok(!exclude.includes(name), name);
      assert.ok(
        !text(key).startsWith("secrets/") || !current || asked.overwrite!.includes(name),
        name,
      );
    }
  }));

test("a file that names nothing leaves machines every secret, wherever it is stored", () =>
  forAll((given, { values, kind, prunes = false }) => {
    const listed = [...given.listed!, ...Object.keys(given.secrets!)];
    const asked: Asked = { kind: kind === "edit" ? "import" : kind, values, prunes };
    const decision = decided(given, asked);
    if (blockersOf(decision).length > 0) return;
    for (const { before } of decision.effects.flatMap(({ altered }) => altered))
      if (before.state === "set" && before.value.length > 0)
        assert.ok(!listed.includes(before.keyName), before.keyName);
  }));
