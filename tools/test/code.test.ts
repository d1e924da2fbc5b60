import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { readCode, readTree, stageInputs } from "./code.ts";
import { gateStages } from "./gate-stages.ts";
import { InputFinder } from "./inputs.ts";
import { selectTests } from "./selection.ts";
import { root } from "./stages.ts";
import { testStage, withEnvironment } from "./test-files.ts";

const small = {
  "package-lock.json": "{}",
  "bin/etcd": "",
  "bin/quorate": "",
  "docs/page.md": "",
  "docs/other.md": "",
  "tools/package/build.mjs": 'bundle("src/programs/etcd/main.ts", "src/programs/quorate/main.ts");',
  "src/programs/etcd/main.ts": 'import "../../core/a.ts"; () => import("../../centre/b.ts");',
  "src/programs/quorate/main.ts": '() => import("../../centre/b.ts");',
  "src/core/a.ts": 'new Worker(new URL("worker.ts", import.meta.url));',
  "src/core/worker.ts": "",
  "src/centre/b.ts": "",
  "test/unit.test.ts": 'import "../src/core/a.ts"; // not "docs/page.md"',
  "test/server.test.ts": 'spawn(join(projectRoot, "bin/etcd"));',
  "test/page.test.ts": 'spawn(join(projectRoot, "bin/etcd"), ["--console=on"]);',
  "test/command.test.ts": 'read("docs/page.md"); const path = `${projectRoot}/bin:/usr/bin`;',
  "test/data/data.test.ts": "read(join(import.meta.dirname, name));",
  "test/data/recorded.txt": "",
  "test/unknown.test.ts": "read(join(projectRoot, name));",
};

test("a stage's digest changes with what it uses, and with everything if that is unknown", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-code-"));
  const identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const git = (...args: string[]) =>
    execFileSync("git", [...identity, ...args], { cwd: folder.path });
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(folder.path, file)), { recursive: true });
    writeFileSync(join(folder.path, file), text);
  };
  for (const [file, text] of Object.entries({ ...small, record: "" })) write(file, text);
  git("init", "-q");
  git("add", ".");
  git("commit", "-qm", "begin");
  const tests = Object.keys(small).filter((file) => file.endsWith(".test.ts"));
  const stages = tests.map((file) => testStage(file));
  const read = (these = stages) => readCode(folder.path, join(folder.path, "record"), these);
  const repeatedAfter = (file: string): string => {
    const before = read();
    write(file, `${Reflect.get(small, file) ?? ""}\n`);
    const after = read();
    const repeated = tests.filter((name) => before.digestOf(name) !== after.digestOf(name));
    return repeated.map((name) => /(\w+)\.test/.exec(name)![1]).join(" ");
  };
  const clean = read().commit;
  assert.equal(repeatedAfter("run.log"), "");
  assert.equal(read().commit, clean);
  assert.equal(repeatedAfter("record"), "");
  assert.equal(repeatedAfter("src/core/worker.ts"), "unit server page command unknown");
  assert.equal(repeatedAfter("src/centre/b.ts"), "page command unknown");
  assert.equal(repeatedAfter("docs/page.md"), "command unknown");
  assert.equal(repeatedAfter("docs/other.md"), "unknown");
  assert.equal(repeatedAfter("test/data/new.txt"), "data unknown");
  assert.equal(repeatedAfter("package-lock.json"), "unit server page command data unknown");
  assert.equal(read().commit, `${clean}-dirty`);
  const scaled = stages.map((stage) => withEnvironment(stage, { QUORATE_SCALE: "2" }));
  assert.notEqual(read(scaled).digestOf(tests[0]!), read().digestOf(tests[0]!));
});

const tree = readTree(root);
const finder = new InputFinder(tree);
const inputsOf = stageInputs(tree);
const inputs = new Map(gateStages.map(({ name }) => [name, new Set(inputsOf(name))]));
const suites = "test/long/etcd-suites/suites.test.ts";
const drills = ["test/long/systemd-drills.test.ts", "whole test/drills/drills.test.ts"];
const ofCentre = ["test/long/centre-model.test.ts", "test/long/centre-drills.test.ts"];
const ofWal = "scaled src/io/wal/wal.crash.test.ts";
const repeats = (file: string): string[] => {
  assert.ok(tree.files.includes(file), `${file} exists`);
  return [suites, ...drills, ...ofCentre, ofWal].filter((name) => inputs.get(name)!.has(file));
};
const selects = (file: string): readonly string[] => selectTests([file], finder, false).tests;

test("a bug in a command of the centre repeats its tests, but not etcd's suites or the drills", () => {
  const file = "src/centre/commands/pipeline/apply.ts";
  assert.deepEqual(repeats(file), ofCentre);
  assert.ok(selects(file).includes("test/centre/commands/apply.test.ts"));
  for (const other of tree.files.filter((one) => /^src\/centre\/(review|operations)\//.test(one)))
    assert.ok(![suites, ...drills].some((name) => inputs.get(name)!.has(other)), other);
  assert.deepEqual(repeats("docs/pipeline.md"), []);
  assert.ok(!repeats("CHANGELOG.md").some((name) => [suites, ...drills].includes(name)));
});

test("a bug in the WAL repeats every stage that runs a member", () => {
  const file = "src/io/wal/record.ts";
  assert.deepEqual(repeats(file), [suites, ...drills, ...ofCentre, ofWal]);
  assert.equal(selects(file)[0], "src/io/wal/record.test.ts");
});

test("a bug in the doctor repeats the drills, but not etcd's suites", () => {
  const file = "src/admin/doctor/examine.ts";
  assert.deepEqual(repeats(file), [...drills, ...ofCentre]);
  assert.ok(selects(file).includes("test/admin/doctor.test.ts"));
});

test("a source file that no test uses is reported", () => {
  const file = "src/core/mvcc/forgotten.ts";
  const read = (one: string): string => (one === file ? "" : tree.read(one));
  const { untested } = selectTests(
    [file],
    new InputFinder({ files: [...tree.files, file], read }),
    true,
  );
  assert.deepEqual(untested, [file]);
});

test("a file selects the tests of its own module, whatever its name", () => {
  assert.ok(selects("src/backup/restore/times.ts").includes("test/sim/backup-sequences.test.ts"));
});

test("a dependency selects the unit tests, and a template without a quick test is reported", () => {
  assert.ok(selects("package-lock.json").includes("src/io/wal/wal.test.ts"));
  const template = "deploy/helm/quorate/templates/_pod.tpl";
  assert.deepEqual(selectTests([template], finder, false).untested, [template]);
});
