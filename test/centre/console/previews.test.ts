// Previews hide nothing, and an edit that conflicts loses neither person's change.
import assert from "node:assert/strict";
import { test } from "node:test";
import { op } from "../../../src/client/index.ts";
import type { Edit } from "../../../src/centre/console/server/index.ts";
import { definitionKeyOf, schemaKeyOf } from "../../../src/settings/index.ts";
import { startFileConsole } from "./file-console.ts";
import { findingsOf } from "./office.ts";
import { ask } from "./test-console.ts";

const { url, etcd, preview } = await startFileConsole();

const more = (action: string, args: object, start: number, isWhole = false) =>
  ask<Edit[]>(url, "previewMore", { action, args, start, isWhole });
const linesOf = ({ lines }: Edit, wanted: string): string[] =>
  lines.filter(({ kind }) => kind === wanted).map(({ parts }) => parts.join(""));

/** The arguments of the editor, after it has opened the key and the text was typed. */
async function edited(key: string, stored: string, text: string) {
  const { revision } = await etcd.put(key, stored);
  const opened = { encoding: "text", text: stored, lease: "" };
  return { key, ...opened, text, modRevision: revision, opened };
}

test("a preview lists the overwritten key first, and every other key on request", async () => {
  const names = Array.from({ length: 41 }, (_, at) => String(100 + at));
  const puts = names.map((name) => op.put(`dev/${name}`, "new"));
  await etcd
    .txn()
    .then(...puts, op.put("prod/140", "old"))
    .commit();
  const selection = { prefix: "dev/" };
  const cases = [
    [
      "copy",
      { selection, target: "prod/" },
      ["140", ...names.slice(0, -1)].map((name) => `prod/${name}`),
    ],
    ["remove", { selection }, names.map((name) => `dev/${name}`)],
  ] as const;
  for (const [action, args, expected] of cases) {
    const { at, edits } = await preview(action, args);
    await etcd.put("dev/0", "written after the preview");
    const rest = await more(action, { ...args, at }, edits.length);
    assert.deepEqual(
      [...edits, ...rest].map(({ key }) => key),
      expected,
    );
    await etcd.delete("dev/0");
  }
  const { edits } = await preview("rename", { selection, target: "prod/" });
  assert.deepEqual(
    edits.slice(0, 2).map(({ kind }) => kind),
    ["changed", "deleted"],
  );
});

test("a difference that is cut says so, and opens whole", async () => {
  const lines = [...Array.from({ length: 3000 }, (_, at) => `line ${at}`), "x".repeat(5000)];
  const args = await edited("long", "short", lines.join("\n"));
  assert.ok((await preview("put", args)).edits[0]!.isCut);
  const [whole] = await more("put", args, 0, true);
  assert.deepEqual([whole!.isCut, linesOf(whole!, "added")], [false, lines]);
  assert.ok(!(await preview("put", { ...args, text: "more" })).edits[0]!.isCut);
});

test("a conflict shows only the other person's change, and the merge keeps it", async () => {
  const yaml = (number: number, password: string): string =>
    `${["a", "b", "c", "d", "e"].map((name) => `${name}: ${number}\n`).join("")}password: ${password}\n`;
  const args = await edited("app.yaml", yaml(1, "old"), yaml(2, "old"));
  await etcd.compact((await etcd.put("app.yaml", yaml(1, "new"))).revision);
  const { theirs, merge } = (await preview("put", { ...args, showsSecrets: true })).editor!
    .conflict!;
  assert.deepEqual(
    [linesOf(theirs, "removed"), linesOf(theirs, "added")],
    [["password: old"], ["password: new"]],
  );
  await etcd.put("app.yaml", yaml(1, "newer"));
  await assert.rejects(
    ask(url, "run", { action: "put", args: { ...args, ...merge } }),
    /Nothing was written, because somebody changed app.yaml/,
  );
  const again = (await preview("put", { ...args, ...merge })).editor!.conflict!;
  await ask(url, "run", { action: "put", args: { ...args, ...again.merge } });
  assert.equal((await etcd.get("app.yaml"))!.text, yaml(2, "newer"));
});

test("the markers of a merge cannot be saved, but a text that has such lines can", async () => {
  const args = await edited("same-line", "a: 1", "a: 2");
  await etcd.put("same-line", "a: 3");
  const merged = { ...args, ...(await preview("put", args)).editor!.conflict!.merge };
  assert.ok((await preview("put", merged)).isRefused);
  await assert.rejects(ask(url, "run", { action: "put", args: merged }), /marker lines/);
  await ask(url, "run", { action: "put", args: { ...merged, text: "Title\n=======\n" } });
  await ask(url, "run", { action: "put", args: await edited("notes", "", merged.text) });
  assert.equal((await etcd.get("notes"))!.text, merged.text);
});

test("a binary or deleted value is not merged", async () => {
  const args = await edited("other", "a", "b");
  await etcd.put("other", Uint8Array.of(255));
  assert.match((await preview("put", args)).editor!.conflict!.message, /cannot be merged/);
  await etcd.delete("other");
  const { theirs, merge } = (await preview("put", { ...args, showsSecrets: true })).editor!
    .conflict!;
  assert.deepEqual([theirs.kind, merge], ["deleted", undefined]);
});

test("an import's preview names the encoding that was given", async () => {
  const file = { name: "a.env", base64: btoa("city=M\xfcnchen") };
  const args = { file, prefix: "", format: "automatic", encoding: "latin1" };
  assert.match((await preview("importFile", args)).prompt!, /read as "env" in latin1/);
});

test("an import names every key that it skips", async () => {
  const names = Array.from({ length: 8 }, (_, at) => `run/instance-${at}`);
  const lines = names.map((key) => JSON.stringify({ key, value: "up", lease: "00000000000000ab" }));
  const file = { name: "keys.ndjson", base64: btoa(lines.join("\n")) };
  const { count, bulk } = await preview("importFile", { file, prefix: "", format: "automatic" });
  assert.deepEqual({ count, leftOut: bulk!.leftOut }, { count: 0, leftOut: names });
});

/** Returns the arguments of the form that edits the new application's definition. */
async function declared(name: string, settings: Record<string, string>) {
  for (const [key, text] of Object.entries(settings)) await etcd.put(`${name}/${key}`, text);
  const environments = ["dev", "prod"].map((env) => ({ name: env, prefixes: [`${name}/${env}/`] }));
  const stored = JSON.stringify({ version: 1, environments });
  const { revision } = await etcd.put(definitionKeyOf(name), stored);
  return { name, environments, format: "json", modRevision: revision };
}

test("every change that stops hiding a value names its key", async () => {
  const form = await declared("pay", { "dev/merchant": "a", "prod/id": "b", "prod/token": "c" });
  const key = schemaKeyOf("pay");
  const schemaOf = (...names: string[]): string =>
    JSON.stringify({
      properties: Object.fromEntries(names.map((name) => [name, { writeOnly: true }])),
    });
  const schema = schemaOf("merchant", "id", "token");
  const shownBy = async (action: string, args: object) =>
    findingsOf(await preview(action, args), "definition").flatMap(
      (text) => /would show (.*) in clear/.exec(text)?.[1] ?? [],
    );
  const { revision } = await etcd.put(key, schema);
  // The name of the token still hides it.
  const both = ["pay/dev/merchant, pay/prod/id"];
  const selection = { prefix: "" };
  assert.deepEqual(await shownBy("undo", { selection, revision }), both);
  assert.deepEqual(await shownBy("undo", { selection, revision: form.modRevision }), both);
  assert.deepEqual(await shownBy("remove", { selection: { key } }), both);
  assert.deepEqual(await shownBy("deleteApplication", { name: "pay" }), both);
  const withoutDev = { ...form, environments: form.environments.slice(1) };
  assert.deepEqual(await shownBy("declareApplication", withoutDev), ["pay/dev/merchant"]);
  const shownWith = async (text: string) => shownBy("put", await edited(key, schema, text));
  assert.deepEqual(await shownWith(schemaOf("merchant")), ["pay/prod/id"]);
  assert.deepEqual(await shownWith(schemaOf("merchant", "id", "other")), []);
});

test("the preview of a deleted application or environment says where to undo it", async () => {
  const form = await declared("gone", { "dev/a": "1", "prod/a": "1" });
  const withoutDev = { ...form, environments: form.environments.slice(1) };
  for (const plan of [
    await preview("deleteApplication", { name: "gone" }),
    await preview("declareApplication", withoutDev),
  ])
    assert.match(plan.prompt!, /history stays under Changes, where you can also undo this\.$/);
  const created = await preview("declareApplication", { ...form, name: "new", modRevision: 0 });
  assert.equal(created.prompt, undefined);
});

test("another format renames the settings, and only a real loss is listed as one", async () => {
  const form = await declared("vars", { "dev/a": "1", "prod/db/host": "h", "prod/db/port": "1" });
  await etcd.put("vars/next/b", "2");
  const environments = form.environments.with(0, { name: "dev", prefixes: ["vars/next/"] });
  const { steps } = await preview("declareApplication", { ...form, environments, format: "env" });
  assert.deepEqual(
    steps.filter((line) => /^(?:dev|prod):/.test(line)),
    [
      "dev: B  2  (now not set)",
      "dev: a  not set  (now 1)",
      "prod: another name for 2 settings, such as DB_HOST  (now db.host)",
    ],
  );
});

test("white space around a hidden value is warned of, unless the value is a file", async () => {
  await declared("keys", { "dev/a": "1" });
  await etcd.put(schemaKeyOf("keys"), '{"properties":{"merchant":{"writeOnly":true}}}');
  for (const [key, text, expected] of [
    ["db/password", "hush ", /ends with white space/],
    ["db/password", "\thush", /begins with white space/],
    ["keys/prod/merchant", "hush\n", /ends with a line break/],
    ["db/password", "hush hush", /^$/],
    ["db/password", "first\nsecond\n", /^$/],
    ["db/greeting", "hello ", /^$/],
  ] as const) {
    const { warnings } = await preview("put", await edited(key, "old", text));
    assert.match(warnings.join(), expected);
    assert.doesNotMatch(warnings.join(), /hush/);
  }
});

test("an import outside every application explains the type marks that it counts", async () => {
  const file = { name: "a.json", base64: btoa('{"port":"8080","debug":"true","name":"web"}') };
  const args = { file, prefix: "plain/", format: "automatic" };
  const { prompt, count, warnings } = await preview("importFile", args);
  assert.match(prompt!, /3 keys/);
  assert.equal(count, 5);
  assert.match(warnings.join(), /also writes 2 type marks.*plain\/port~string\//);
});

test("an empty separator and an impossible lease time are asked for again", async () => {
  const file = { name: "a.json", base64: btoa('{"a":1}') };
  const args = { file, prefix: "", format: "automatic", separator: "" };
  assert.equal((await preview("importFile", args)).prompt, "Enter a separator.");
  for (const seconds of ["9".repeat(20), "9000000001", "", "-1"])
    assert.match((await preview("grantLease", { seconds })).prompt!, /^Enter a whole number/);
  await ask(url, "run", { action: "grantLease", args: { seconds: "9000000000" } });
});
