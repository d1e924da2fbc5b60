// A preview says when a list, number or boolean would arrive as text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startFileConsole } from "./file-console.ts";
import { ask } from "./test-console.ts";

const { url, etcd, preview } = await startFileConsole();

/** Returns what the editor and the table say about the edit, after checking that they agree. */
async function verdictOf(key: string, stored: string | undefined, text: string): Promise<string> {
  await etcd.delete(key);
  const modRevision = stored === undefined ? 0 : (await etcd.put(key, stored)).revision;
  const edit = { key, encoding: "text", text, lease: "", modRevision };
  const { typeWarnings = [] } = await preview("put", edit);
  assert.deepEqual((await preview("saveRows", { edits: [edit] })).typeWarnings, typeWarnings);
  return typeWarnings
    .map(({ text: message, spelling, isMinor }) =>
      [isMinor ? "minor" : "warning", /not a (\w+)/.exec(message)![1], spelling].join(" ").trim(),
    )
    .join();
}

test("an edit that would arrive as text is warned of, with the spelling that keeps its type", async () => {
  for (const [stored, text, expected] of [
    ['["a","b"]', '["a","b", "c"]', 'warning list ["a","b","c"]'],
    ['["a"]', '[\n  "a"\n]', 'warning list ["a"]'],
    ['["a"]', '["a",b]', "warning list"],
    [undefined, '["a", "b"]', 'warning list ["a","b"]'],
    ["true", "false\n", "warning boolean false"],
    ["unset", "True", "warning boolean true"],
    ["10", "20 ", "warning number 20"],
    ["10", "2O", "warning number"],
    ["1.9", "1.10", "warning number 1.1"],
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
    const { typeWarnings = [] } = await preview(action, args);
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
