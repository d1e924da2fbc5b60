// The rule of `apply` without a server. Each property follows a pipeline through several runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fc } from "../../../../test/support/fast-check.ts";
import { seedsFrom } from "../../../../test/support/seed.ts";
import { decide } from "../decide.ts";
import type { Finding } from "../finding.ts";
import { type Asked, intentOf, snapshotOf, type Values, type World } from "../snapshot.fixture.ts";

type Run = Omit<Asked, "kind" | "values"> & { readonly isCutOff?: boolean };

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

/** Production, to which decisions are written as a server would write them. */
class Environment {
  readonly settings: Record<string, string> = {};
  readonly secrets: Record<string, string> = {};
  readonly #listed = new Set<string>();
  readonly #revisions: Record<string, number> = {};
  #revision = 1;
  record: Uint8Array | undefined;
  /** Those of the last run. */
  findings: readonly Finding[] = [];

  #write(key: string, value: string | undefined): void {
    const name = key.replace(/^(secrets\/)?shop\/prod\//, "");
    const isSecret = key.startsWith("secrets/");
    const values = isSecret ? this.secrets : this.settings;
    if (value === undefined) Reflect.deleteProperty(values, name);
    else values[name] = value;
    if (isSecret) this.#listed.add(name);
    this.#revisions[key] = this.#revision;
  }

  /** Somebody else writes or deletes a key. */
  set(key: string, value: string | undefined): void {
    this.#revision++;
    this.#write(key, value);
  }

  /** Returns true if the run passes. */
  apply(values: Values, run: Run = {}): boolean {
    const { settings, secrets, record } = this;
    const listed = [...this.#listed];
    const world: World = { settings, secrets, record, listed, revisions: this.#revisions };
    const snapshot = snapshotOf(world);
    const intent = intentOf(world, snapshot, { ...run, kind: "files", values });
    const { changes, findings, recording } = decide(snapshot, intent, (tasks) =>
      tasks.map((task) => task()),
    );
    this.findings = findings;
    if (findings.some(({ blocks }) => blocks)) return false;
    this.#revision++;
    for (const { key, wanted } of changes) this.#write(text(key), wanted && text(wanted.value));
    this.record = recording?.write?.value ?? this.record;
    if (run.isCutOff !== true)
      this.record = recording?.writeAfter?.(this.#revision).value ?? this.record;
    return true;
  }

  passes(values: Values, run?: Run): void {
    assert.ok(this.apply(values, run), this.findings.map((each) => each.text).join("\n"));
  }

  /** Returns the names that the refusal lists. */
  refuses(values: Values, run?: Run): string[] {
    assert.equal(this.apply(values, run), false);
    return this.findings.flatMap(({ names }) => names ?? []).sort();
  }
}

function forAll<Value>(values: fc.Arbitrary<Value>, check: (value: Value) => void): void {
  for (const seed of seedsFrom(1, { count: 1 }))
    fc.assert(fc.property(values, check), { seed, numRuns: 150 });
}

const names = ["pool", "pay", "db/host", "db/port", "db/user", "log/level", "größe", "nodes[0]"];
const someValues = (origin: string, minKeys: number): fc.Arbitrary<Values> =>
  fc.dictionary(
    fc.constantFrom(...names),
    fc.nat(2).map((number) => `${origin}-${number}`),
    { minKeys, maxKeys: 7, noNullPrototype: true },
  );
const bases = fc.option(someValues("v", 1), { nil: undefined });

test("a file that is empty, or is replaced by another document, changes nothing that it owned", () => {
  const documents = fc.constantFrom<Values>({}, { 404: "Not Found" }, { message: "No", id: "7" });
  const cases = fc.record({ base: bases, prunes: fc.boolean() });
  forAll(fc.tuple(someValues("v", 1), documents, cases), ([values, document, run]) => {
    const prod = new Environment();
    prod.passes(values, run);
    const before = { ...prod.settings };
    prod.apply(document, { ...run, isEmpty: true, overwrite: ["*"] });
    for (const name of Object.keys(values)) assert.equal(prod.settings[name], before[name]);
  });
});

test("a pipeline that nobody disturbs, and that changes a few names at a time, is never refused", () => {
  const name = fc.constantFrom(...names);
  const commit = fc.record({
    written: fc.dictionary(name, fc.nat(9).map(String), { maxKeys: 2, noNullPrototype: true }),
    removed: fc.subarray(names, { maxLength: 2 }),
    renamesSection: fc.boolean(),
    rotates: fc.boolean(),
  });
  forAll(fc.tuple(someValues("v", 0), bases, fc.array(commit)), ([first, base, commits]) => {
    const prod = new Environment();
    const secret = { file: "-", secret: ["licence"], overwrite: ["licence"] };
    let values: Values = { ...first, region: "north" };
    let section = "db/";
    let licence = "hush";
    const release = (): void => {
      prod.passes({ licence }, secret);
      const renamed = Object.entries(values).map(([key, value]) => [
        key.replace("db/", section),
        value,
      ]);
      const file = Object.fromEntries(renamed) as Values;
      prod.passes(file, { base, prunes: true });
      assert.deepEqual(prod.settings, { ...base, ...file });
      assert.deepEqual(prod.secrets, { licence });
    };
    release();
    for (const { written, removed, renamesSection, rotates } of commits) {
      const kept = Object.entries(values).filter(([key]) => !removed.includes(key));
      if (renamesSection) section = section === "db/" ? "database/" : "db/";
      else values = { ...Object.fromEntries(kept), ...written };
      if (rotates) licence += "!";
      release();
    }
  });
});

test("a secret that was replaced never comes back by itself", () => {
  const step = fc.record({
    does: fc.constantFrom("run", "run", "commit", "copy", "replace", "delete"),
    file: fc.constantFrom("./prod.yaml", "./other.yaml", "-"),
    overwrite: fc.constantFrom([], ["licence"], ["*"]),
    prunes: fc.boolean(),
    isCutOff: fc.boolean(),
  });
  forAll(fc.array(step, { minLength: 4, maxLength: 20 }), (steps) => {
    const prod = new Environment();
    const files: Record<string, string> = {};
    const replaced = new Set<string | undefined>();
    for (const [at, { does, ...run }] of steps.entries()) {
      const before = prod.secrets["licence"];
      if (does === "commit") files[run.file] = `hush-${at}`;
      if (does === "copy" && before !== undefined) files[run.file] = before;
      const licence = files[run.file];
      if (does === "replace" || does === "delete")
        prod.set("secrets/shop/prod/licence", does === "replace" ? `hush-${at}` : undefined);
      else if (licence !== undefined) prod.apply({ licence }, { ...run, secret: ["licence"] });
      const after = prod.secrets["licence"];
      if (after === before) continue;
      assert.ok(after === undefined || !replaced.has(after), `${after} is back`);
      // A deleted secret that no run has seen is unknown to the record.
      if (after !== undefined || prod.record !== undefined) replaced.add(before);
    }
  });
});

test("somebody else's value changes only by name, and the listed names let the run pass", () => {
  const step = fc.record({
    hotfix: someValues("fix", 0).map((all) => Object.entries(all).slice(0, 1)),
    values: someValues("v", 1),
    file: fc.constantFrom("./a/prod.yaml", "./b/prod.yaml"),
    prunes: fc.boolean(),
  });
  forAll(fc.array(step, { maxLength: 6 }), (steps) => {
    const prod = new Environment();
    const writers = new Map<string, string>();
    for (const { hotfix, values, ...run } of steps) {
      for (const [name, value] of hotfix) {
        prod.set(`shop/prod/${name}`, value);
        writers.set(name, "somebody");
      }
      const before = { ...prod.settings };
      const overwrite = prod.apply(values, run) ? [] : prod.refuses(values, run);
      prod.passes(values, { ...run, overwrite });
      for (const [name, value] of Object.entries(before))
        if (prod.settings[name] !== value && !overwrite.includes(name))
          assert.equal(writers.get(name), run.file, name);
      for (const name of Object.keys(values)) writers.set(name, run.file);
    }
  });
});

test("a base name matches any file with that name, until a run records its path", () => {
  const prod = new Environment();
  prod.passes({ a: "1" }, { file: "prod.yaml" });
  prod.passes({ a: "2" }, { file: "./pay/prod.yaml" });
  prod.passes({ a: "3" }, { file: "prod.yaml" });
  assert.deepEqual(prod.refuses({ a: "4" }, { file: "./search/prod.yaml" }), ["a"]);
});

test("two files of one run have lost nothing if 0.11.0 recorded them under one base name", () => {
  const prod = new Environment();
  prod.passes({ a: "1", b: "1", c: "1", d: "1" }, { file: "base.yaml" });
  prod.passes({ b: "2", c: "2", d: "2" }, { file: "./prod/base.yaml", base: { a: "2" } });
});

test("what 0.11.0 has adopted for any file is nobody's", () => {
  const prod = new Environment();
  prod.passes({ a: "1", maintenance: "on" });
  prod.record = Buffer.from(text(prod.record!).replace(/"name":.*prod\.yaml"/, '"name":""'));
  assert.deepEqual(prod.refuses({ a: "1" }, { prunes: true }), ["maintenance"]);
});

test("a cut file is refused, although the rest has the same endings", () => {
  const prod = new Environment();
  prod.passes({ "a/on": "1", "b/on": "1", "c/on": "1", "d/on": "1" });
  assert.deepEqual(prod.refuses({ "a/on": "1" }, { prunes: true }), ["b/on", "c/on", "d/on"]);
  prod.passes({}, { prunes: true, base: { x: "1" } });
});

test("a refusal lists no name whose value is or looks like a secret", () => {
  const prod = new Environment();
  prod.set("secrets/shop/prod/licence", "hush");
  for (const name of ["pool", "db/password"]) prod.set(`shop/prod/${name}`, "hush");
  const file = { pool: "1", licence: "changeme", "db/password": "changeme" };
  assert.deepEqual(prod.refuses(file), ["pool"]);
});

test("a name that becomes a secret loses its digest, and is no longer the file's", () => {
  const prod = new Environment();
  prod.passes({ a: "1", licence: "exposed" });
  prod.set("secrets/shop/prod/licence", "hush");
  prod.set("shop/prod/licence", undefined);
  prod.passes({ a: "1" });
  assert.match(text(prod.record!), /"licence","@0"/);
  prod.refuses({ a: "1", licence: "exposed" }, { overwrite: ["licence"] });
});

test("a list of secrets that somebody has shortened is no longer the file's", () => {
  const prod = new Environment();
  const run = { secret: ["k[0]", "k[1]"], overwrite: ["k"] };
  prod.passes({ "k[0]": "a", "k[1]": "b" }, run);
  prod.passes({ "k[0]": "a", "k[1]": "leaked" }, run);
  prod.set("secrets/shop/prod/k[1]", undefined);
  prod.refuses({ "k[0]": "a", "k[1]": "leaked" }, run);
});

test("the next run adopts a secret whose run was cut off", () => {
  const prod = new Environment();
  const run = { secret: ["licence"], overwrite: ["licence"] };
  prod.passes({ licence: "a" }, { ...run, isCutOff: true });
  prod.refuses({ licence: "b" }, run);
  prod.passes({ licence: "a" }, run);
  prod.passes({ licence: "b" }, run);
});

test("a renamed section warns of its secret, until that has the new name too", () => {
  const prod = new Environment();
  for (const name of ["db/password", "dbx/password"]) prod.set(`secrets/shop/prod/${name}`, "hush");
  const warningsFor = (section: string): string[] => {
    prod.passes({ [`${section}/host`]: "h", [`${section}/tls/mode`]: "on" }, { prunes: true });
    return prod.findings.filter(({ kind }) => kind === "left-secret").map((each) => each.text);
  };
  assert.deepEqual(warningsFor("db"), []);
  assert.match(warningsFor("database").join(), /^the secret db\/password .* database\/password/);
  assert.deepEqual(warningsFor("db"), []);
  prod.set("secrets/shop/prod/database/password", "hush");
  assert.deepEqual(warningsFor("database"), []);
});
