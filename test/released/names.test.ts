// Programs and command lines that were written for a release keep working.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { program } from "../../src/cli/quorate/program.ts";
import { Command } from "../../src/io/command-line/command.ts";
import { program as etcdutl } from "../../src/ctl/etcdutl/program.ts";
import { projectRoot } from "../project-root.ts";
import { assertCompiles } from "../type-check.ts";
import { withAutopilot, withFirstBackups } from "./released-data.ts";

const releases = [withFirstBackups, ...withAutopilot];

const linesOf = (file: string, among = releases): string[] => [
  ...new Set(among.flatMap((release) => release.lines(file))),
];

test("the three entry points export every name that they exported", () => {
  const names = linesOf("exports.txt").filter((line) => !line.endsWith(" default"));
  const exports = names.map((line, at) => {
    const [entry = "", name, member] = line.split(/[ .]/);
    const path = `${entry.replace("quorate", "../../src")}/index.ts`;
    return member === undefined
      ? `export type { ${name} as name${at} } from "${path}";`
      : `export type Member${at} = import("${path}").${name}["${member}"];`;
  });
  assert.ok(exports.length >= 143);
  assertCompiles("released-names", { "names.ts": exports.join("\n") });
});

test("the built entry points have a default export, which the sources lack", async () => {
  for (const entry of ["index", "client", "testing"]) {
    const { href } = pathToFileURL(join(projectRoot, `dist/${entry}.js`));
    assert.ok("default" in (await import(href)), entry);
  }
});

test("the server has every flag of ours that it had", () => {
  const { stdout, stderr } = spawnSync(join(projectRoot, "bin/etcd"), ["--help"], {
    encoding: "utf8",
  });
  const flags = new Set((stdout + stderr).match(/--[\w-]+/g));
  assert.deepEqual(
    linesOf("flags.txt").filter((flag) => !flags.has(flag)),
    [],
  );
});

const childOf = (parent: Command | undefined, name: string): Command | undefined =>
  parent?.sortedCommands.find((child) => child.name === name);

test("quorate has every command that it had, each with its flags", () => {
  const missing = linesOf("commands.txt", withAutopilot).flatMap((line) => {
    const [path = "", flags = ""] = line.split(":");
    const command = path.split(" ").reduce(childOf, new Command(program));
    if (command === undefined) return [path];
    // `quorate utl` passes its arguments on.
    const { flags: known } = path === "utl" ? new Command(etcdutl) : command;
    const names = flags.match(/(?<=--)[\w-]+/g) ?? [];
    const lost = names.filter((name) => name !== "help" && known.get(name) === undefined);
    return lost.map((name) => `${path} --${name}`);
  });
  assert.deepEqual(missing, []);
});

test("a member has every metric of ours that it had", () => {
  // test/docs compares this page with what a member serves.
  const reference = readFileSync(join(projectRoot, "docs/reference/metrics.md"), "utf8");
  const metrics = linesOf("metrics.txt", withAutopilot.slice(1));
  assert.deepEqual(
    metrics.filter((name) => !reference.includes(`\`${name}\``)),
    [],
  );
});
