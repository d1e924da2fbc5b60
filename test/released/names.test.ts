// Programs and command lines that were written for release 0.2 keep working.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { assertCompiles } from "../type-check.ts";

const root = join(import.meta.dirname, "../..");
const linesOf = (file: string): string[] =>
  readFileSync(join(import.meta.dirname, "f5d0398", file), "utf8")
    .trim()
    .split("\n");

test("the three entry points export every name that they exported", () => {
  const exports = linesOf("exports.txt").map((line, at) => {
    const [entry = "", name, member] = line.split(/[ .]/);
    const path = `${entry.replace("quorate", "../../src")}/index.ts`;
    return member === undefined
      ? `export type { ${name} as name${at} } from "${path}";`
      : `export type Member${at} = import("${path}").${name}["${member}"];`;
  });
  assert.equal(exports.length, 119);
  assertCompiles("released-names", { "names.ts": exports.join("\n") });
});

test("the server has every flag of ours that it had", () => {
  const { stdout, stderr } = spawnSync(join(root, "bin/etcd"), ["--help"], { encoding: "utf8" });
  const flags = new Set((stdout + stderr).match(/--[\w-]+/g));
  assert.deepEqual(
    linesOf("flags.txt").filter((flag) => !flags.has(flag)),
    [],
  );
});
