// The client programs that released versions documented still compile and run, and their exports import.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parseImport } from "../../src/configuration/transfer/index.ts";
import { checkExamples, programOf } from "../client/page-examples.ts";
import { assertCompiles } from "../type-check.ts";
import { withAutopilot } from "./released-data.ts";

const read = (file: string): Buffer => readFileSync(join(import.meta.dirname, file));

const pages = globSync("*/*.examples.txt", { cwd: import.meta.dirname })
  .toSorted()
  .map((name) => ({ name, text: String(read(name)) }));
assert.ok(pages.length >= 10);

for (const { name, text } of pages)
  test(`the examples of ${name} print what they printed`, () => checkExamples(text));

test("the examples compile under strict", () => {
  const files = pages.map(({ text }, at) => [`page${at}.ts`, programOf(text)] as const);
  assertCompiles("released-programs", Object.fromEntries(files), {
    noUnusedLocals: false,
    rewriteRelativeImportExtensions: false,
    allowImportingTsExtensions: true,
  });
});

for (const { commit } of withAutopilot) {
  test(`each export of ${commit} is read as the keys and values that were exported`, () => {
    const pairsOf = (name: string) =>
      parseImport(read(`${commit}/${name}`), { name }).keys.map(({ key, value }) =>
        [key, value].map((bytes) => Buffer.from(bytes!).toString("hex")),
      );
    const stored = pairsOf("last.keys.json");
    assert.ok(stored.length > 0);
    for (const format of ["csv", "ndjson", "yaml"])
      assert.deepEqual(pairsOf(`export.${format}`), stored);
  });
}
