// npm test: everything CI runs. `npm test -- WORD…` runs the files of test/ whose path has one of the words.
import { chromiumIsMissing, findChromium } from "../test/chromium.ts";
import { conclude, fastStages, nodeTest, runStages, type Stage, testFiles } from "./stages.ts";

/** Most files wait for servers and timers much of their time, so several run side by side. */
const lanes = Number(process.env["QUORATE_LANES"] ?? 3);
/** These only compute, in simulated time. They take the processor time that the others leave. */
const computing = /^test\/sim\//;
/** These run one at a time, after the others. */
const solitary = [
  // They rebuild dist/, from which the servers of other tests start.
  /^test\/package\//,
  // They judge how long an attack makes other clients wait.
  /\/attacks\.test\.ts$/,
  // Three members must delete a million keys within one request's time limit.
  /\/large-deletion\.test\.ts$/,
  // The manual's commands are written for people, and do not retry after every election.
  /^test\/docs\//,
  // etcd's suites have time limits of their own.
  /\/suites\.test\.ts$/,
];

const stageOf = (file: string): Stage => nodeTest(file, [file], "--test-timeout=2700000");
const yielding = ({ name, command }: Stage): Stage => ({
  name,
  command: ["nice", "-n", "19", ...command],
});

/** CI must have a browser. Elsewhere the tests of pages say that they need one. */
function canRun(file: string): boolean {
  if (!file.endsWith("browser.test.ts") || "CI" in process.env) return true;
  if (findChromium() !== undefined) return true;
  console.log(`SKIP ${file}: ${chromiumIsMissing}`);
  return false;
}

const words = process.argv.slice(2);
const files = testFiles("test/**/*.test.ts")
  .filter((file) => words.length === 0 || words.some((word) => file.includes(word)))
  .filter(canRun);
if (files.length === 0)
  throw new Error(`no file of test/ has "${words.join('" or "')}" in its path`);
const {
  background = [],
  alone = [],
  together = [],
} = Object.groupBy(files.map(stageOf), ({ name }) => {
  if (computing.test(name)) return "background";
  return solitary.some((pattern) => pattern.test(name)) ? "alone" : "together";
});

const fast = words.length === 0 ? fastStages() : [];
const peers = { name: "Go peers", command: [process.execPath, "tools/setup.mjs", "--peers"] };
console.log(
  "Building real etcd and the other Go peers meanwhile; the first time takes some minutes.",
);
const failed = (await Promise.all([runStages(fast), runStages([peers])])).flat();
const computed = runStages(background.map(yielding));
failed.push(
  ...(await runStages(together, lanes)),
  ...(await runStages(alone)),
  ...(await computed),
);
conclude(fast.length + 1 + files.length, failed);
