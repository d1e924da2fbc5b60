// The client programs that released versions documented still compile and run, and their exports import.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parseImport } from "../../src/operations/transfer/index.ts";
import { checkExamples, programOf } from "../client/page-examples.ts";
import { assertCompiles } from "../type-check.ts";
import { withAutopilot } from "./released-data.ts";

const read = (file: string): Buffer => readFileSync(join(import.meta.dirname, file));

const pages = [
  "f5d0398/client",
  "f5d0398/from-etcd3",
  "f5d0398/calls",
  "141207b5/client",
  "141207b5/from-etcd3",
  "c63661a3/client",
  "c63661a3/from-etcd3",
  "6a72aba4/client",
  "6a72aba4/reference-client",
  "6a72aba4/from-etcd3",
].map((name) => ({ name, text: String(read(`${name}.examples.txt`)) }));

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
