import assert from "node:assert/strict";
import { test } from "node:test";
import { combineFiles } from "./combine-files.ts";
import { parseImport } from "./import.ts";
import { noteText } from "./notes.ts";

function combined(
  files: Record<string, string>,
  profiles: readonly string[] = [],
): { keys: Record<string, string>; notes: string } {
  const options = { prefix: Buffer.from("p/"), profiles };
  const parsed = Object.entries(files).map(([name, text]) =>
    parseImport(Buffer.from(text), { ...options, name }),
  );
  const { keys, notes } = combineFiles(parsed, options);
  const pairs = keys.map(({ key, value }) =>
    [key, value!].map((part) => Buffer.from(part).toString()),
  );
  return {
    keys: Object.fromEntries(pairs) as Record<string, string>,
    notes: notes.map(noteText).join("\n"),
  };
}

test("a later file replaces a list, and overrides another spelling", () => {
  const { keys, notes } = combined({
    "application.yml": "db: {host: a, port: 1}",
    "application.properties": "n[0]=dev1\nn[1]=dev2",
    "application-prod.properties": "n[0]=prod1\ndb.host=b",
  });
  assert.deepEqual(keys, { "p/db/host": "b", "p/db/port": "1", "p/n[0]": "prod1" });
  assert.match(notes, /^application.properties:2: .* not written: "p\/n\[1\]"$/m);
});

test("records are written exactly as they are", () => {
  const records = (...keys: string[]): string =>
    keys.map((key) => `${JSON.stringify({ key, value: "1" })}\n`).join("");
  const { keys, notes } = combined({
    "a.json": records("n[0]", "n[1]", "a/b", "spring.profiles"),
    "b.json": records("n[0]", "a.b"),
    "c.properties": "n[0]=2",
  });
  assert.deepEqual(Object.keys(keys), ["p/n[0]", "p/n[1]", "p/a/b", "p/spring.profiles", "p/a.b"]);
  assert.equal(notes, "");
});

test("files in an order that their program would not use are reported", () => {
  for (const [low, high] of [
    ["application.yml", "application-prod.yml"],
    ["application.yml", "application.properties"],
    ["config/.env", "config/.env.production"],
    [".env.production", ".env.production.local"],
    [".env.example", ".env"],
    [".env.example", ".env.development"],
  ] as const) {
    const textOf = (name: string): string => (name.endsWith(".yml") ? "A: 1" : "A=1");
    const notesOf = (...names: string[]): string =>
      combined(Object.fromEntries(names.map((name) => [name, textOf(name)]))).notes;
    assert.equal(notesOf(low, high), "");
    assert.ok(notesOf(high, low).startsWith(`${low} overrides ${high}, because`), high);
  }
  const files = { "application-eu.yml": "a: 1", "application-prod.yml": "a: 2" };
  assert.equal(combined(files, ["eu", "prod"]).notes, "");
  assert.match(combined(files, ["prod", "eu"]).notes, /prod.yml overrides application-eu.yml/);
});

test("the name of a file counts as a profile", () => {
  const files = {
    "application.yml": "a: 1\n---\nspring.profiles: test\na: 2",
    "application-prod.yml": "a: 3",
  };
  assert.deepEqual(combined(files, ["prod"]).keys, { "p/a": "3" });
  assert.doesNotMatch(combined(files, ["prod"]).notes, /prod/);
  assert.throws(() => combined(files, ["prd"]), /Choose from "test", "prod"/);
  assert.match(combined(files, ["test"]).notes, /prod.yml is imported, although --profile/);
  const both = { "application-dev.yml": "a: 1", "application-prod.yml": "a: 2" };
  assert.match(combined(both).notes, /profiles "dev", "prod" are merged/);
});

test("default is not offered in place of another profile if it has a document of its own", () => {
  const files = { "application.yml": "a: 1\n---\nspring.profiles: default\nb: 2" };
  for (const profiles of [[], ["prod"]])
    assert.throws(() => combined(files, profiles), /application-NAME.yml, which may be empty$/);
  assert.deepEqual(combined({ ...files, "application-prod.yml": "" }, ["prod"]).keys, {
    "p/a": "1",
  });
});

test("keys that render would refuse are stored, with a warning", () => {
  const { keys, notes } = combined({ "a.yml": "db.host: a\ndb:\n  host: b" });
  assert.deepEqual(keys, { "p/db.host": "a", "p/db/host": "b" });
  assert.match(notes, /^a.yml:3: "p\/db\/host" and "p\/db.host" are the same setting/);
  assert.match(
    combined({ "a.yml": "db: 1", "b.yml": "db: {host: b}" }).notes,
    /^a.yml:1: "p\/db" has a value, and also has "p\/db\/host" below it/,
  );
});

test("a reference to a variable that is set later is reported", () => {
  assert.equal(combined({ ".env": "B=1\nA=${B}\nPATH=${PATH}:x" }).notes, "");
  assert.match(combined({ ".env": "A=${B:-x}\nB=1" }).notes, /is set later.*: "p\/A"$/);
  assert.match(combined({ ".env": "B=1\nA=${B}", ".env.production": "B=2" }).notes, /: "p\/A"$/);
});

test("a variable that would arrive under another name is reported", () => {
  const { keys, notes } = combined({ ".env": "APP_apiKey=1\nPORT=2\nA-B=3\ndb/host=4" });
  assert.deepEqual(Object.keys(keys), ["p/APP_apiKey", "p/PORT", "p/A-B", "p/db/host"]);
  assert.match(notes, /^.env:1: .*--keep-case.*: "p\/APP_apiKey", "p\/A-B"$/);
  assert.equal(combined({ "a.properties": "a=1", "a.toml": "db.port = 1" }).notes, "");
});

test("more settings than render accepts are written as they are, with a warning", () => {
  const text = Array.from({ length: 100_000 }, (_, index) => `a[${index}]=1\n`).join("");
  const { keys, notes } = combined({ "a.properties": text, "b.properties": "a[0]=2" });
  assert.equal(Object.keys(keys).length, 100_000);
  assert.match(notes, /without combining their lists/);
});

test("the file of the profile default is named with its keys", () => {
  const files = { "application.yml": "a: 1", "application-default.yml": "ddl: drop" };
  for (const profiles of [[], ["default"]])
    assert.match(combined(files, profiles).notes, /^application-default.yml .* gets "p\/ddl"\./);
});

test("an empty file introduces its profile", () => {
  const files = { "application.yml": "a: 1", "application-staging.yml": "" };
  assert.equal(combined(files, ["staging"]).notes, "");
});

test("the .env files of several modes are reported", () => {
  const files = { ".env.production": "A=1", ".env.production.local": "B=1" };
  assert.equal(combined(files).notes, "");
  assert.match(combined({ ...files, ".env.test": "C=1" }).notes, /"production", "test" are merged/);
});

test("a name that doubles the prefix's separator is reported", () => {
  assert.match(combined({ "a.yml": "/api: {a: 1}" }).notes, /separator.*: "p\/\/api\/a"$/);
});

test("a backslash that stays before a $ is reported", () => {
  for (const line of ["A=pa\\$word", "A='pa\\$word'"]) {
    const { notes } = parseImport(Buffer.from(line), { name: ".env" });
    assert.match(notes.map(noteText).join("\n"), /"A" is stored with the backslash/);
  }
});
