import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readCode } from "./code.ts";

test("a digest follows the sources, and the pages only for a stage that reads them", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-code-"));
  const identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const git = (...args: string[]) =>
    execFileSync("git", [...identity, ...args], { cwd: folder.path });
  const write = (file: string, text: string) => writeFileSync(join(folder.path, file), text);
  const read = () => {
    const code = readCode(folder.path, join(folder.path, "record"), (stage) => stage === "docs");
    return { commit: code.commit, raft: code.digestOf("raft"), docs: code.digestOf("docs") };
  };
  git("init", "-q");
  mkdirSync(join(folder.path, "src"));
  for (const file of ["src/a.ts", "README.md", "record"]) write(file, "1");
  const commit = () => git("add", ".") && git("commit", "-qm", "change");
  commit();
  const first = read();
  write("run.log", "1");
  assert.deepEqual(read(), first);
  write("record", "2");
  assert.equal(read().docs, first.docs);
  write("README.md", "2");
  mkdirSync(join(folder.path, "docs/images"), { recursive: true });
  write("docs/images/chart.svg", "1");
  git("add", "docs");
  assert.equal(read().raft, first.raft);
  assert.notEqual(read().docs, first.docs);
  write("src/new.ts", "1");
  assert.notEqual(read().raft, first.raft);
  assert.equal(read().commit, `${first.commit}-dirty`);
});
