// npm run test:changed: the tests that import what is being edited, the nearest first.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, watch } from "node:fs";
import { dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { dependentsOf, projectImports } from "./import-graph.ts";
import { conclude, root, runStages } from "./stages.ts";
import { basicTests, e2eTests, longTests, patternOf, testStage, unitTests } from "./test-files.ts";

const usage = `npm run test:changed -- [FILE…] [FLAGS]
Runs the unit tests that import these files. The default is the files that differ from the last commit.

  --all        also the tests in test/ that import them
  --bail       stop after the first file that fails
  --name TEXT  only the tests whose name contains this text; without FILE, from any test file
  --watch      again for each file that is saved`;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean" },
    bail: { type: "boolean" },
    name: { type: "string" },
    watch: { type: "boolean" },
    help: { type: "boolean" },
  },
});

/** An editor's save, or a formatter's run, is a burst of events. */
const debounceMs = 200;

const fromRoot = (path: string): string => relative(root, path).replaceAll("\\", "/");
const git = (...args: string[]): string[] =>
  execFileSync("git", args, { cwd: root, encoding: "utf8" }).split("\n").filter(Boolean);
const allTests = (): string[] => [...basicTests(), ...e2eTests(), ...longTests()];

function testsFor(changed: readonly string[]): string[] {
  const candidates = new Set([
    ...unitTests(),
    ...(flags.all ? [...basicTests(), ...e2eTests()] : []),
    ...allTests().filter((file) => changed.includes(file)),
  ]);
  const tests = [...dependentsOf(changed, projectImports())].filter((file) => candidates.has(file));
  // Most tests import a module's entry point, so they are all equally far from the changed file.
  const folders = new Set(changed.map((file) => dirname(file)));
  const ownTests = new Set(changed.map((file) => file.replace(/(\.test)?\.tsx?$/, ".test.ts")));
  const rank = (file: string): number =>
    ownTests.has(file) ? 0 : folders.has(dirname(file)) ? 1 : 2;
  return tests.toSorted((a, b) => rank(a) - rank(b));
}

function chosenTests(changed: () => readonly string[]): string[] {
  const { name } = flags;
  if (name === undefined) return testsFor(changed());
  const files = positionals.length > 0 ? testsFor(changed()) : allTests();
  return files.filter((file) => readFileSync(join(root, file), "utf8").includes(name));
}

async function run(changed: () => readonly string[]): Promise<void> {
  const files = chosenTests(changed);
  if (flags.name !== undefined && files.length === 0) {
    console.log(`no test is named "${flags.name}"`);
    process.exitCode = 2;
    return;
  }
  const untested = (flags.name === undefined ? changed() : [])
    .filter((file) => /^(src|sim)\/.*\.tsx?$/.test(file) && existsSync(join(root, file)))
    .filter((file) => testsFor([file]).length === 0);
  const filter = flags.name === undefined ? [] : [`--test-name-pattern=${patternOf(flags.name)}`];
  const stages = files.map((file) => testStage(file, [file], filter));
  const bails = flags.bail === true;
  console.log(`test files to run: ${files.length}`);
  const outcomes = await runStages(stages, { bails });
  if (outcomes.length < stages.length) console.log("stopped after the first failure");
  conclude(outcomes);
  for (const file of untested) console.log(`not tested: no selected test uses ${file}`);
  if (untested.length > 0) process.exitCode = 1;
}

function editedFiles(): string[] {
  if (positionals.length > 0) return positionals.map(fromRoot);
  return [
    ...git("diff", "--name-only", "HEAD"),
    ...git("ls-files", "--others", "--exclude-standard"),
  ];
}

async function runOnSave(): Promise<never> {
  const saved = new Set<string>();
  for (const folder of ["src", "sim", "test", "tools"]) {
    watch(join(root, folder), { recursive: true }, (_event, name) => {
      if (name !== null && /\.tsx?$/.test(name)) saved.add(fromRoot(join(root, folder, name)));
    });
  }
  await run(editedFiles);
  for (;;) {
    console.log("Waiting for changes; Ctrl-C ends.");
    while (saved.size === 0) await sleep(debounceMs);
    await sleep(debounceMs);
    const changed = [...saved];
    saved.clear();
    await run(positionals.length > 0 ? editedFiles : () => changed);
  }
}

if (flags.help) console.log(usage);
else if (flags.watch) await runOnSave();
else await run(editedFiles);
