// npm test: `npm run ok`, and every behaviour once with real processes, beside etcd if Go is installed.
// `npm test -- WORD…` runs only the test files whose path has one of the words.
import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { buildPeers, checks } from "./checks.ts";
import { conclude, runStages, type Stage } from "./stages.ts";
import { integrationTests, selected, testFile, unitTests, withEnvironment } from "./test-files.ts";
import { longestFirst, recordTimes } from "./times.ts";

/** Tests in these folders only compute. Like unit tests, they take the processor time that others leave. */
const computing = /^test\/(sim|raft|bbolt|fuzz)\//;
/** Until times are recorded, tests in these folders are taken to be the longest. */
const slow = /^test\/(attacks|autopilot|conformance|console|docs|package|playground|sim)\//;

/** Files with real processes wait for servers and timers much of their time, so more run than cores. */
const lanes = Number(process.env["QUORATE_LANES"] ?? Math.min(2 * availableParallelism(), 8));

/** Nice 5 gets a quarter of a core that other work keeps busy. Nice 19 would starve there. */
const withLowPriority = (stage: Stage): Stage =>
  process.platform === "win32"
    ? stage
    : { ...stage, command: ["nice", "-n", "5", ...stage.command] };

/** Every core is busy already. More threads and collections only cost Go's programs time. */
const withOneGoThread = (stage: Stage): Stage =>
  withEnvironment(stage, { GOMAXPROCS: "1", GOGC: "400" });

const words = process.argv.slice(2);
const files = [...integrationTests(), ...unitTests()].map((file) => testFile(file));
const slowFirst = files.toSorted((a, b) => Number(slow.test(b.name)) - Number(slow.test(a.name)));
const groups = Object.groupBy(longestFirst(selected(slowFirst, words)), ({ name }) => {
  if (!name.startsWith("test/")) return "unit";
  return computing.test(name) ? "computing" : "waiting";
});
const { unit = [], computing: computed = [], waiting = [] } = groups;

const needsPeers = computed.length + waiting.length > 0;
const hasGo = spawnSync("go", ["version"]).status === 0;
if (needsPeers && hasGo) console.log("Building Go's etcd meanwhile; the first time takes minutes.");
const built = runStages(needsPeers && hasGo ? [buildPeers] : []);
const inBackground = (stages: readonly Stage[]) =>
  runStages(stages.map(withLowPriority), Math.ceil(lanes / 4));

const results = await Promise.all([
  built,
  inBackground([...(words.length === 0 ? checks : []), ...unit]),
  built.then(() => inBackground(computed)),
  built.then(() => runStages(waiting.map(withOneGoThread), lanes)),
]);
recordTimes(results.flat());
conclude(results.flat());
