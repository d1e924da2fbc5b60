// npm run test:released: the last release's black-box tests against today's code.
// `-- WORD…` runs only the files whose path has one of the words. `-- --all` also runs the listed exceptions.
//
// The tests run in a copy of this tree, in which the tests, the manual and the examples are those of the
// release's commit. So whatever they import, start or install is today's product.
import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { exceptions } from "../../test/released/exceptions.ts";
import { lastRelease } from "../../test/released/releases.ts";
import { conclude, root, runStages, type Stage } from "./stages.ts";
import { e2eStage, patternOf, selected } from "./test-files.ts";

/** The tests that use the product as its users do: client, commands, test server and embedding. */
const blackBox = [
  "test/docs/{commands,programs}.test.ts",
  "test/{client,operations,backup,e2e/ctl,e2e/utl}/*.test.ts",
  "test/e2e/{etcdctl,embedded,embedded-flags,test-server,flags}.test.ts",
  "test/autopilot/member-commands.test.ts",
  "test/overload/{limits,traffic}.test.ts",
  "test/package/install.test.ts",
  "src/testing/index.test.ts",
];
/** Tests in those files that use no product. This one demands that its own file has a scenario for each alert. */
const selfChecks = [
  { file: "test/operations/alerts.test.ts", test: "every alert fires in some scenario" },
];
/** The release's tests read its manual with its own tools/manual, which knows that manual's indexes. */
const fromRelease = [
  "test",
  "docs",
  "tools/manual",
  "examples",
  "README.md",
  "src/testing/index.test.ts",
];
const downloaded = ["node_modules", "runtime/node_modules", "site/node_modules"];
const folder = join(root, ".cache/released-tests");

const git = (...args: string[]): string =>
  execFileSync("git", args, { cwd: root, encoding: "utf8" });

/** For each file of the release, the old and the new text of the reworded messages that it quotes. */
type Rewordings = Record<string, [from: string, to: string][]>;

function applyRewordings(): void {
  const list = readFileSync(join(root, "test/released/rewordings.json"), "utf8");
  for (const [file, pairs] of Object.entries(JSON.parse(list) as Rewordings)) {
    let text = readFileSync(join(folder, file), "utf8");
    for (const [from, to] of pairs) {
      if (!text.includes(from)) throw new Error(`the release's ${file} does not contain: ${from}`);
      text = text.replaceAll(from, () => to);
    }
    writeFileSync(join(folder, file), text);
  }
}

/** The release's tests import a few of our modules, whose folders may have moved since. */
function applyMoves(): void {
  const list = readFileSync(join(root, "test/released/moves.json"), "utf8");
  const moves = Object.entries(JSON.parse(list) as Record<string, string>);
  for (const file of globSync("test/**/*.ts", { cwd: folder })) {
    let text = readFileSync(join(folder, file), "utf8");
    for (const [from, to] of moves) text = text.replaceAll(`../${from}`, `../${to}`);
    writeFileSync(join(folder, file), text);
  }
}

function assemble(): void {
  rmSync(folder, { recursive: true, force: true });
  const files = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0");
  for (const file of files) {
    const isReplaced = fromRelease.some((path) => `${file}/`.startsWith(`${path}/`));
    if (file !== "" && !isReplaced && existsSync(join(root, file)))
      cpSync(join(root, file), join(folder, file));
  }
  mkdirSync(join(folder, ".cache"));
  const archive = join(folder, ".cache/release.tar");
  git("archive", `--output=${archive}`, lastRelease, ...fromRelease);
  execFileSync("tar", ["-xf", archive], { cwd: folder });
  applyRewordings();
  applyMoves();
  const cached = globSync(".cache/{*.stamp,peers,tools}", { cwd: root });
  for (const path of [...downloaded, ...cached]) symlinkSync(join(root, path), join(folder, path));
  execFileSync(process.execPath, ["tools/package/build.mjs", "--types"], { cwd: folder });
}

/** The release's tests of the client are also programs that must still compile. */
function typesStage(): Stage {
  const include = ["test/client/*.ts", "src/**/*.d.ts", "test/*.d.ts"];
  const config = join(folder, "tsconfig.released.json");
  writeFileSync(config, JSON.stringify({ extends: "./tsconfig.json", include }));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  return { name: "types", command: [process.execPath, tsc, "-p", config] };
}

function stageOf(file: string, skipsExceptions: boolean): Stage {
  const skips = [...selfChecks, ...(skipsExceptions ? exceptions : [])]
    .filter((one) => one.file === file)
    .map(({ test }) => `--test-skip-pattern=^${patternOf(test)}$`);
  return { ...e2eStage(file, skips), directory: folder };
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: { type: "boolean" } },
});
assemble();
const files = blackBox.flatMap((pattern) => {
  const found = globSync(pattern, { cwd: folder }).toSorted();
  if (found.length === 0) throw new Error(`the release has no test ${pattern}`);
  return found;
});
const stages = [...files.map((file) => stageOf(file, values.all !== true)), typesStage()];
const outcomes = await runStages(selected(stages, positionals));
if (values.all !== true)
  console.log(`${exceptions.length} tests are left out, as test/released/exceptions.ts lists.`);
conclude(outcomes);
