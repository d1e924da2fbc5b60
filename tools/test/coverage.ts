// npm run coverage: the share of each module's lines that are run by the tests that need only Node.
// `npm run coverage -- WORD…` runs only the test files whose path has one of the words.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { codeLines, linesRun } from "./lcov.ts";
import { conclude, root, runStages } from "./stages.ts";
import { filesMatching } from "../files.ts";
import { basicStages, basicTests, moduleOf, selected } from "./test-files.ts";

const folder = ".cache/coverage";
rmSync(join(root, folder), { recursive: true, force: true });
mkdirSync(join(root, folder), { recursive: true });

// A planted bug shifts the positions in its file, which would spoil the counts.
const tests = basicTests().filter((file) => file !== "test/sim/planted-bugs.test.ts");
const stages = basicStages(selected(tests, process.argv.slice(2)), (at) => [
  "--test-reporter-destination=stdout",
  "--experimental-test-coverage",
  "--test-coverage-include=src/**",
  "--test-reporter=lcov",
  `--test-reporter-destination=${folder}/${at}.lcov`,
]);
const outcomes = await runStages(stages);

const read = (file: string): string => readFileSync(join(root, file), "utf8");
const run = linesRun(filesMatching(`${folder}/*.lcov`).map(read));
const files = filesMatching("src/**/*.{ts,tsx}")
  .filter((file) => !/\.(test|fixture|fuzz|d)\.ts$/.test(file))
  .map((file) => {
    const lines = codeLines(read(file));
    return { file, lines, missed: lines.filter((line) => run.get(file)?.has(line) !== true) };
  });

const rows = [...Map.groupBy(files, ({ file }) => moduleOf(file)), ["all", files] as const].map(
  ([name, group]) => {
    const lines = group.flatMap((file) => file.lines).length;
    const missed = group.flatMap((file) => file.missed).length;
    return [
      name,
      { lines, missed, "% run": Math.floor((100 * (lines - missed)) / lines) },
    ] as const;
  },
);
console.table(Object.fromEntries(rows));
const list = files
  .filter(({ missed }) => missed.length > 0)
  .map(({ file, missed }) => `${file}: ${missed.join(" ")}\n`);
writeFileSync(join(root, folder, "missed.txt"), list.join(""));
console.log(`${folder}/missed.txt lists the lines that did not run.`);
conclude(outcomes);
