// Edits keep a value's type, and a preview says when a list, number or boolean would arrive as text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { outputOf } from "../../support/quorate.ts";
import { startFileConsole } from "./file-console.ts";
import { findingsOf } from "./office.ts";
import { ask } from "./test-console.ts";
import { definitionKeyOf, schemaKeyOf } from "../../../src/settings/index.ts";

const { url, etcd, preview } = await startFileConsole();
await declare("app", "json");

/** Returns what the editor and the table say about the edit, after checking that they agree. */
async function verdictOf(key: string, stored: string | undefined, text: string): Promise<string> {
  await etcd.delete({ prefix: key });
  const modRevision = stored === undefined ? 0 : (await etcd.put(key, stored)).revision;
  const edit = { key, encoding: "text", text, lease: "", modRevision };
  const { typeWarnings } = await preview("put", edit);
  assert.deepEqual((await preview("saveRows", { edits: [edit] })).typeWarnings, typeWarnings);
  return typeWarnings
    .map(({ text: message, spelling, isMinor }) =>
      [isMinor ? "minor" : "warning", /not a (\w+)/.exec(message)![1], spelling].join(" ").trim(),
    )
    .join();
}

test("an edit that would arrive as text is warned of, with the spelling that keeps its type", async () => {
  for (const [stored, text, expected] of [
    ['["a"]', '["a",b]', "warning list"],
    [undefined, '["a", "b"]', 'warning list ["a","b"]'],
    ["true", "false\n", "warning boolean false"],
    ["unset", "True", "warning boolean true"],
    ["10", "20 ", "warning number 20"],
    ["10", "2O", "warning number"],
    [undefined, "1.10", "warning number 1.1"],
    ['["a", "b"]', '["a", "c"]', 'minor list ["a","c"]'],
    ["true\n", "false\n", "minor boolean false"],
  ] as const)
    assert.equal(await verdictOf("app/x", stored, text), expected, text);
});

test("a document, a version and a value that keeps its type get no warning", async () => {
  for (const [key, stored, text] of [
    ["app/version", "1.10", "1.20"],
    ["app/zip", "01234", "01235"],
    ["app/routes", '[\n  {"a": 1}\n]\n', '[\n  {"a": 2}\n]\n'],
    ["app/routes.json", '[{"a": 1}]', '[{"a": 2}]'],
    ["app/routes.json", undefined, '[{"a": 2}]'],
    ["app/settings", '{"a": 1}', '{"a": 2}'],
    ["app/hosts", '["a"]', '["a","b"]'],
    ["app/name", "a", "b "],
    ["app/hosts", '["a"]', '["a", "b"]'],
    ["app/ratio", "1.9", "1.10"],
  ] as const)
    assert.equal(await verdictOf(key, stored, text), "", text);
});

test("a promotion, a copy, a restore and an import warn too, and write the value as it is", async () => {
  const spaced = '["a", "b"]';
  const { revision } = await etcd.put("prod/hosts", spaced);
  await etcd.put("prod/hosts", '["a"]');
  await etcd.put("staging/hosts", spaced);
  const promotion = { source: "staging/", target: "prod/", names: ["hosts"] };
  const file = { name: "a.properties", base64: btoa(`hosts=${spaced}`) };
  for (const [action, args] of Object.entries({
    promoteKeys: promotion,
    copy: { selection: { prefix: "staging/" }, target: "prod/" },
    revert: { selection: { key: "prod/hosts" }, to: revision },
    importFile: { file, prefix: "prod/", format: "properties" },
  })) {
    const { typeWarnings } = await preview(action, args);
    assert.deepEqual(
      typeWarnings.map(({ key }) => key),
      ["prod/hosts"],
      action,
    );
  }
  await ask(url, "run", { action: "promoteKeys", args: promotion });
  const shown = await ask<{ text: string; typeNote: string }>(url, "value", { key: "prod/hosts" });
  assert.equal(shown.text, spaced);
  assert.match(shown.typeNote, /is text and not a list/);
});

const rendered = async (prefix: string): Promise<unknown> =>
  JSON.parse(await outputOf(etcd, "render", prefix, "--format=json"));

async function editOf(key: string, text: string) {
  const modRevision = (await etcd.get(key))?.modRevision ?? 0;
  return { key, encoding: "text", text, lease: "", modRevision };
}

const run = (action: string, args: object): Promise<unknown> => ask(url, "run", { action, args });

async function declare(name: string, format: string, properties?: object): Promise<void> {
  const environments = [{ name: "prod", prefixes: [`${name}/`] }];
  await etcd.put(definitionKeyOf(name), JSON.stringify({ version: 1, format, environments }));
  if (properties !== undefined) await etcd.put(schemaKeyOf(name), JSON.stringify({ properties }));
}

test("without a schema, an edit keeps the old type if it can, unless the user chooses another", async () => {
  for (const action of ["put", "saveRows"]) {
    const key = `${action}/a`;
    await declare(action, "json");
    await etcd.put(key, "word");
    for (const [text, chosen, expected] of [
      ["123456", undefined, "123456"],
      ["123456", "number", 123_456],
      ["0.0005", undefined, 0.0005],
      ["010", undefined, "010"],
      ["", "null", null],
      ["true", undefined, true],
      ["False", undefined, false],
      ["word", "boolean", "word"],
    ] as const) {
      const edit = await editOf(key, text);
      const types = chosen && [[key, chosen]];
      await run(action, action === "put" ? { ...edit, types } : { edits: [edit], types });
      assert.deepEqual(await rendered(`${action}/`), { a: expected }, `${action} ${text}`);
    }
    assert.equal(await etcd.count({ prefix: `${action}/` }), 1);
  }
});

test("the editor offers types for a setting, but not for a schema, which no program gets", async () => {
  const choicesFor = async (key: string) =>
    (await preview("put", await editOf(key, '{"type":"object"}'))).editor!.typeChoices;
  assert.equal((await choicesFor("app/shape")).length, 1);
  assert.deepEqual(await choicesFor(schemaKeyOf("app")), []);
});

test("a new value follows the type that it inherits, or that the other environments have", async () => {
  const environments = ["dev", "staging", "prod"].map((name) => ({
    name,
    prefixes: ["new/shared/", `new/${name}/`],
    secrets: `vault/new/${name}/`,
  }));
  await etcd.put(definitionKeyOf("new"), JSON.stringify({ version: 1, environments }));
  const stored = {
    "shared/shop": "a1",
    "staging/zip": "b2",
    "prod/zip": "c3",
    "staging/size": "auto",
    "prod/size": "4",
  };
  for (const [name, text] of Object.entries(stored)) await etcd.put(`new/${name}`, text);
  for (const name of ["shop", "zip", "size", "count"])
    await run("put", await editOf(`new/dev/${name}`, "55"));
  await run("put", { ...(await editOf("new/dev/door", "55")), isSecret: true });
  assert.deepEqual(await rendered("new/dev/"), { shop: "55", zip: "55", size: 55, count: 55 });
  assert.deepEqual(await rendered("vault/new/dev/"), { door: "55" });
});

test("outside every application, an edit writes a mark only for a type that the user picks", async () => {
  await etcd.put("flags/beta", "");
  await etcd.put("flags/version", "v1");
  await etcd.put("flags/ratio", "1.5");
  const texts = { beta: "true", version: "2", ratio: "1.50" };
  const edits = await Promise.all(
    Object.entries(texts).map(([name, text]) => editOf(`flags/${name}`, text)),
  );
  await run("saveRows", { edits });
  assert.equal(await etcd.count({ prefix: "flags/" }), 3);
  assert.deepEqual(await rendered("flags/"), { beta: true, version: 2, ratio: "1.50" });
  const picked = { ...(await editOf("flags/version", "3")), types: [["flags/version", "string"]] };
  const { count, edits: listed } = await preview("put", picked);
  const keys = ["flags/version", "flags/version~string/"];
  assert.deepEqual([count, listed.map(({ key }) => key)], [2, keys]);
  await run("put", picked);
  const selection = { prefix: "flags/" };
  const feed = await ask<{ items: { edits: { key: string }[] }[] }>(url, "changes", { selection });
  assert.deepEqual(
    feed.items[0]!.edits.map(({ key }) => key),
    keys,
  );
  await run("put", await editOf("flags/version", "4"));
  assert.deepEqual(await rendered("flags/"), { beta: true, version: "4", ratio: "1.50" });
});

test("the schema decides an edit's type, and no advice contradicts it", async () => {
  await declare("shop", "json", {
    version: { type: "string" },
    rate: { type: "number" },
    proxy: { type: ["string", "null"] },
    size: { type: ["integer", "string"] },
  });
  for (const name of ["version", "proxy", "size"]) await etcd.put(`shop/${name}`, "1.11-rc");
  const texts = { version: "1.20", rate: "0.0005", proxy: "null", size: "5" };
  const edits = await Promise.all(
    Object.entries(texts).map(([name, text]) => editOf(`shop/${name}`, text)),
  );
  assert.deepEqual((await preview("saveRows", { edits })).typeWarnings, []);
  await run("saveRows", { edits });
  await run("put", await editOf("shop/version", "2"));
  assert.deepEqual(await rendered("shop/"), { version: "2", rate: 0.0005, proxy: null, size: 5 });
  await declare("vars", "env");
  assert.deepEqual((await preview("put", await editOf("vars/a", "True"))).typeWarnings, []);
});

test("the table offers the type that would make a stored value fit", async () => {
  await declare("fix", "json", { pin: { type: "string" } });
  await etcd.put("fix/pin", "482913");
  const failed = async () =>
    (await ask<{ failed: { fix: { type: string } }[] }>(url, "applicationCheck", { name: "fix" }))
      .failed;
  const args = { key: "fix/pin", type: (await failed())[0]!.fix.type };
  const request = { action: "setType", args };
  const { fingerprint } = await ask<{ fingerprint: string }>(url, "preview", request);
  await etcd.put("fix/pin", "482913");
  await assert.rejects(ask(url, "run", { ...request, fingerprint }), /Nothing was written/);
  await run("setType", args);
  assert.deepEqual(await failed(), []);
  assert.deepEqual(await rendered("fix/"), { pin: "482913" });
});

test("tables, trees, previews and the feed show a key and its mark as one setting", async () => {
  await declare("one", "json");
  const file = { name: "a.yaml", base64: btoa('db: {pin: "1234", ssl: off}\nproxy: null') };
  const args = { file, prefix: "one/", format: "automatic" };
  await assert.rejects(preview("importFile", args), /YAML 1.1 and 1.2/);
  const chosen = { action: "importFile", args: { ...args, yamlVersion: "1.1" } };
  type Listed = { count: number; edits: { note: string }[] };
  const summary = ({ count, edits }: Listed) => [count, ...edits.map(({ note }) => note)];
  const expected = [3, "as text", "as a boolean", "as null"];
  assert.deepEqual(summary(await ask<Listed>(url, "preview", chosen)), expected);
  await ask(url, "run", chosen);
  const selection = { prefix: "one/" };
  const feed = await ask<{ items: Listed[] }>(url, "changes", { selection });
  assert.deepEqual(summary(feed.items[0]!), expected);
  const tree = await ask<{ items: object[] }>(url, "tree", { ...selection, separator: "/" });
  assert.deepEqual(tree.items, [
    { path: "one/db/", name: "db/", count: 2 },
    { path: "one/proxy", name: "proxy" },
  ]);
  type Folder = { restCount: number; rows: { markedType: string }[] };
  const { restCount, rows } = await ask<Folder>(url, "folder", selection);
  assert.deepEqual(
    [restCount, ...rows.map((row) => row.markedType)],
    [3, "text", "a boolean", "null"],
  );
  const removal = await ask<Listed>(url, "preview", { action: "remove", args: { selection } });
  assert.deepEqual([removal.count, removal.edits.length], [3, 3]);
});

test("a single key keeps its type when it is copied, renamed, reverted, deleted and undeleted", async () => {
  await etcd.put("single/a", "1");
  const { revision: asNumber } = await etcd.put("single/b", "80");
  await run("setType", { key: "single/a", type: "string" });
  await run("copy", { selection: { key: "single/a" }, target: "single/c" });
  await run("rename", { selection: { key: "single/c" }, target: "single/d" });
  await run("remove", { selection: { key: "single/d" } });
  assert.equal(await etcd.count({ prefix: "single/" }), 3);
  await outputOf(etcd, "undelete", "single/d");
  assert.deepEqual(await rendered("single/"), { a: "1", b: 80, d: "1" });
  const reverted = await outputOf(etcd, "revert", "single/a", "--to", asNumber);
  assert.match(reverted, /^put +single\/a .*as a number instead of text\)\n$/);
  assert.deepEqual(await rendered("single/"), { a: 1, b: 80, d: "1" });
});

test("a renewed request still asks for its type, after somebody has stored another", async () => {
  await declare("renewed", "json");
  await etcd.put("renewed/a", "word");
  const edit = { ...(await editOf("renewed/a", "80")), isRequest: true, reason: "text" };
  const { request: id } = (await run("put", edit)) as { request: string };
  await run("put", { ...(await editOf("renewed/a", "8.0")), types: [["renewed/a", "number"]] });
  for (const action of ["renewRequest", "approveRequest"]) {
    const { open } = await ask<{ open: { digest: string } }>(url, "changeRequest", { id });
    await run(action, { id, digest: open.digest, reason: "again" });
  }
  assert.deepEqual(await rendered("renewed/"), { a: "80" });
});

test("a nested file is not imported for an application with another separator", async () => {
  const environments = [{ name: "prod", prefixes: ["bars/"] }];
  const key = definitionKeyOf("bars");
  await etcd.put(key, JSON.stringify({ version: 1, environments, separator: "|" }));
  const argsOf = (yaml: string) => ({
    file: { name: "a.yaml", base64: btoa(yaml) },
    prefix: "bars/",
    format: "automatic",
  });
  await assert.rejects(preview("importFile", argsOf("db: {host: h}")), /has the separator "\|"/);
  await preview("importFile", argsOf("host: h"));
  await etcd.delete(key);
});

test("each environment's menu comes from its own schema, and a shared key's suits them all", async () => {
  const environments = ["staging", "prod"].map((name) => ({
    name,
    prefixes: ["menu/shared/", `menu/${name}/`],
  }));
  await etcd.put(definitionKeyOf("menu"), JSON.stringify({ version: 1, environments }));
  const levels = { staging: ["debug", "warn", 1, "1"], prod: ["warn", "error"] };
  for (const [name, values] of Object.entries(levels)) {
    const properties = { level: { enum: values }, inherited: { enum: values } };
    const key = `_quorate/applications/menu/environments/${name}/schema`;
    await etcd.put(key, JSON.stringify({ properties }));
  }
  await etcd.put("menu/staging/level", "debug");
  await etcd.put("menu/shared/inherited", "warn");
  type Helped = { help: { choices: string[] } };
  const { table } = await ask<{ table: { rows: { cells: Helped[] }[] } }>(url, "application", {
    name: "menu",
  });
  assert.deepEqual(table.rows[1]!.cells[1]!.help.choices, ["warn", "error"]);
  const choicesFor = async (target: string): Promise<string[]> =>
    (await ask<Helped>(url, "rowDraft", { key: "menu/shared/inherited", target })).help.choices;
  assert.deepEqual(await choicesFor("menu/staging/inherited"), ["debug", "warn", "1"]);
  assert.deepEqual(await choicesFor("menu/shared/inherited"), ["warn"]);
});

test("a new setting conflicts with the secret of its name, and is not told its value", async () => {
  const environments = [{ name: "prod", prefixes: ["taken/"], secrets: "vault/taken/" }];
  await etcd.put(definitionKeyOf("taken"), JSON.stringify({ version: 1, environments }));
  await etcd.put("vault/taken/mail", "hush");
  const edit = await editOf("taken/mail", "mine");
  for (const [action, args] of [
    ["put", edit],
    ["saveRows", { edits: [edit] }],
  ] as const) {
    const plan = await preview(action, args);
    assert.match(plan.editor!.conflict!.message, /already exists as a secret/);
    assert.doesNotMatch(JSON.stringify(plan), /hush/);
    await assert.rejects(run(action, args), /somebody changed vault\/taken\/mail/);
  }
  await run("put", { ...edit, ...(await preview("put", edit)).editor!.conflict!.override });
  assert.equal((await etcd.get("vault/taken/mail"))!.text, "mine");
});

test("a promotion that the schema's type leaves without effect says so", async () => {
  const environments = ["dev", "prod"].map((name) => ({ name, prefixes: [`same/${name}/`] }));
  await etcd.put(definitionKeyOf("same"), JSON.stringify({ version: 1, environments }));
  for (const name of ["dev", "prod"]) await etcd.put(`same/${name}/beta`, "false");
  await run("setType", { key: "same/dev/beta", type: "string" });
  await etcd.put(schemaKeyOf("same"), '{"properties":{"beta":{"type":"boolean"}}}');
  const route = { application: "same", source: "dev", target: "prod" };
  const plan = await preview("promoteKeys", { ...route, names: ["beta"] });
  assert.equal(plan.count, 0);
  assert.deepEqual(findingsOf(plan, "retyped"), [
    "same/prod/beta is stored as a boolean and not as text, as the schema says.",
  ]);
});

test("a value of a mixed enumeration gets the type with which it is listed", async () => {
  await declare("mixed", "json", { a: { enum: ["1", "2", 3, 4, "4"] } });
  for (const [text, expected] of [
    ["1", "1"],
    ["3", 3],
    ["4", 4],
    ["2", "2"],
  ] as const) {
    await run("put", await editOf("mixed/a", text));
    assert.deepEqual(await rendered("mixed/"), { a: expected });
  }
  assert.ok((await preview("put", await editOf("mixed/a", "5"))).isRefused);
  await etcd.put("loose/a", "1");
  await run("promoteKeys", { source: "loose/", target: "mixed/", names: ["a"] });
  assert.deepEqual(await rendered("mixed/"), { a: "1" });
});
