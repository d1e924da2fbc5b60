// npm run test:changed: the tests that use what is being edited, the nearest first.
import { execFileSync } from "node:child_process";
import { readFileSync, watch } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { readTree } from "./code.ts";
import { InputFinder } from "./inputs.ts";
import { type Selection, selectTests } from "./selection.ts";
import { conclude, root, runStages } from "./stages.ts";
import { basicTests, e2eTests, longTests, patternOf, testStage } from "./test-files.ts";

const usage = `npm run test:changed -- [FILE…] [FLAGS]
Runs the tests that use these files. The default is the files that differ from the last commit.
It fails if no selected test uses one of the source files.

  --all        every test of CI that uses them, and not only the unit tests and the nearest others
  --list       only print the selected files
  --bail       stop after the first file that fails
  --name TEXT  only the tests whose name contains this text; without FILE, from any test file
  --watch      again for each file that is saved`;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean" },
    list: { type: "boolean" },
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

function select(changed: () => readonly string[]): Selection {
  const { name } = flags;
  const selection =
    name !== undefined && positionals.length === 0
      ? { tests: allTests(), further: [], untested: [] }
      : selectTests(changed(), new InputFinder(readTree(root)), flags.all === true);
  if (name === undefined) return selection;
  const has = (file: string): boolean => readFileSync(join(root, file), "utf8").includes(name);
  return { tests: selection.tests.filter(has), further: [], untested: [] };
}

async function run(changed: () => readonly string[]): Promise<void> {
  const { tests, further, untested } = select(changed);
  if (flags.name !== undefined && tests.length === 0) {
    console.log(`no test is named "${flags.name}"`);
    process.exitCode = 2;
    return;
  }
  if (flags.list) console.log(tests.join("\n"));
  else {
    const filter = flags.name === undefined ? [] : [`--test-name-pattern=${patternOf(flags.name)}`];
    const stages = tests.map((file) => testStage(file, [file], filter));
    console.log(`test files to run: ${tests.length}`);
    const outcomes = await runStages(stages, { bails: flags.bail === true });
    if (outcomes.length < stages.length) console.log("stopped after the first failure");
    conclude(outcomes);
  }
  if (further.length > 0) console.error(`--all also runs ${further.length} more files of test/`);
  for (const file of untested) console.error(`not tested: no selected test uses ${file}`);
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
