// npm test: every test. `npm test -- WORD…` runs the files of test/ whose path has one of the words.
import { chromiumIsMissing, findChromium } from "../test/chromium.ts";
import { conclude, fastStages, nodeTest, runStages, type Stage, testFiles } from "./stages.ts";

/** Most files wait for servers and timers much of their time, so several run side by side. */
const lanes = Number(process.env["QUORATE_LANES"] ?? 4);
/** These take longest, so they start first. */
const lengthy = /kvdiff|browser|cluster-mixed|life\.test|package\/git/;
/** These only compute, in simulated time. They take the processor time that the others leave. */
const computing = [
  /^test\/(sim|raft)\//,
  /^test\/bbolt\/(?!peers|handover)/,
  /^test\/playground\/(?!browser)/,
  /\/simulated\.test\.ts$/,
];
/** These run one at a time. They go first, because they leave a core to those that compute. */
const solitary = [
  // They rebuild dist/, from which the servers of other tests start.
  /^test\/package\/(?!git)/,
  // They judge how long an attack makes other clients wait.
  /\/attacks\.test\.ts$/,
  // Three members must keep their leader while they delete a million keys.
  /\/large-deletion\.test\.ts$/,
  // The manual's commands are written for people, and do not retry after every election.
  /^test\/docs\//,
  // etcd's suites have time limits of their own.
  /\/suites\.test\.ts$/,
];

/** These search for lost or wrong data, or are deterministic. One failure is a finding. */
const conclusive = [
  /^test\/(sim|raft|bbolt|fuzz|healing)\//,
  /simulated|crash|power|faults|damage|disk|handover|kvdiff|released|suites/,
];
/** So many other files may fail and run again, alone: a starved process misses deadlines. */
const secondTriesMax = Number(process.env["QUORATE_SECOND_TRIES"] ?? 3);

const stageOf = (file: string): Stage => nodeTest(file, [file], "--test-timeout=3900000");
const behind =
  (...words: string[]) =>
  (stage: Stage): Stage => ({ ...stage, command: [...words, ...stage.command] });
/** Nice 5 gets a quarter of a core that other work keeps busy. Nice 19 would starve there. */
const yielding = behind("nice", "-n", "5");
/** The lanes keep every core busy already. More threads and collections only cost Go's programs time. */
const frugal = behind("env", "GOMAXPROCS=1", "GOGC=400");

/** CI must have a browser. Elsewhere the tests of pages say that they need one. */
function canRun(file: string): boolean {
  if (!file.endsWith("browser.test.ts") || "CI" in process.env) return true;
  if (findChromium() !== undefined) return true;
  console.log(`SKIP ${file}: ${chromiumIsMissing}`);
  return false;
}

/** Returns the files that passed their second try. Their first failure stays in the output. */
async function unsteadyOf(failures: readonly string[]): Promise<string[]> {
  const doubtful = failures.filter(
    (name) => name.startsWith("test/") && !conclusive.some((pattern) => pattern.test(name)),
  );
  if (doubtful.length === 0 || doubtful.length > secondTriesMax) return [];
  console.log("Once more, with nothing beside it:");
  const failedTwice = await runStages(doubtful.map(stageOf));
  return doubtful.filter((name) => !failedTwice.includes(name));
}

const words = process.argv.slice(2);
const files = testFiles("test/**/*.test.ts")
  .filter((file) => words.length === 0 || words.some((word) => file.includes(word)))
  .filter(canRun)
  .toSorted((a, b) => Number(lengthy.test(b)) - Number(lengthy.test(a)));
if (files.length === 0)
  throw new Error(`no file of test/ has "${words.join('" or "')}" in its path`);
const {
  background = [],
  alone = [],
  together = [],
} = Object.groupBy(files.map(stageOf), ({ name }) => {
  if (computing.some((pattern) => pattern.test(name))) return "background";
  return solitary.some((pattern) => pattern.test(name)) ? "alone" : "together";
});

const fast = words.length === 0 ? fastStages() : [];
const peers = { name: "Go peers", command: [process.execPath, "tools/setup.mjs", "--peers"] };
console.log(
  "Building real etcd and the other Go peers meanwhile; the first time takes some minutes.",
);
const checked = runStages(fast.map(yielding));
const failed = await runStages([peers]);
const computed = checked.then(() => runStages(background.map(yielding)));
failed.push(
  ...(await runStages(alone)),
  ...(await runStages(together.map(frugal), lanes)),
  ...(await checked),
  ...(await computed),
);
const unsteady = await unsteadyOf(failed);
if (unsteady.length > 0)
  console.log(`UNSTEADY, passed only at the second try: ${unsteady.join(", ")}`);
conclude(
  fast.length + 1 + files.length,
  failed.filter((name) => !unsteady.includes(name)),
);
