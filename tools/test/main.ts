// npm test: `npm run ok`, and every behaviour once with real processes, beside etcd if Go is installed.
// `npm test -- WORD…` runs only the test files whose path has one of the words.
import { spawnSync } from "node:child_process";
import { buildPeers, checks, installSite } from "./checks.ts";
import { runOnAllCores } from "./cores.ts";
import { conclude, runStages, type Stage } from "./stages.ts";
import {
  integrationTests,
  selected,
  testFile,
  testStages,
  unitTests,
  withEnvironment,
} from "./test-files.ts";
import { longestFirst, recordTimes } from "./times.ts";

/** Until times are recorded, tests in these folders are taken to be the longest. */
const slow = /^test\/(attacks|autopilot|conformance|console|docs|package|playground|sim)\//;

/** Every core is busy already. More threads and collections only cost Go's programs time. */
const withOneGoThread = (stage: Stage): Stage =>
  withEnvironment(stage, { GOMAXPROCS: "1", GOGC: "400" });

const words = process.argv.slice(2);
const files = [...integrationTests(), ...unitTests()];
const stages =
  words.length === 0
    ? testStages(files)
    : selected(
        files.map((file) => testFile(file)),
        words,
      );
const slowFirst = stages.toSorted((a, b) => Number(slow.test(b.name)) - Number(slow.test(a.name)));

const needsPeers = stages.some(({ name }) => name.startsWith("test/"));
const hasGo = spawnSync("go", ["version"]).status === 0;
if (needsPeers && hasGo) console.log("Building Go's etcd; the first time takes minutes.");
// Two tests need the manual's tools, and must not install them at the same time.
const needsSite = stages.some(({ name }) => name.startsWith("test/docs/"));
const built = await runStages([
  ...(needsPeers && hasGo ? [buildPeers] : []),
  ...(needsSite ? [installSite] : []),
]);

// The checks fail most often, so they run first.
const all = [
  ...(words.length === 0 ? checks : []),
  ...longestFirst(slowFirst).map(withOneGoThread),
];
const outcomes = [...built, ...(await runOnAllCores(all))];
recordTimes(outcomes);
conclude(outcomes);
