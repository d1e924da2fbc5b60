// npm test: `npm run ok`, and every behaviour once with real processes beside Go's etcd.
// `npm test -- WORD…` runs only the test files whose path has one of the words.
import { availableParallelism } from "node:os";
import { checks } from "./checks.ts";
import { buildPeers, hasGo, runnable } from "./requirements.ts";
import { conclude, runStages, type Stage } from "./stages.ts";
import {
  integrationTests,
  nodeTest,
  selected,
  testFile,
  unitTests,
  withEnvironment,
} from "./test-files.ts";

/** Tests in these folders only compute. They take the processor time that the others leave. */
const computing = ["sim", "raft", "bbolt", "fuzz"];
/** Tests in these folders run one at a time, before the others. */
const exclusive = [
  // They rebuild dist/, from which the servers of other tests start.
  "package",
  // They judge how long an attack makes other clients wait.
  "attacks",
  // The manual's commands are written for people, and do not retry after every election.
  "docs",
];
/** Tests in these folders take longest, so they start first. */
const slow = ["conformance", "console", "playground"];

/** Most files wait for servers and timers much of their time, so there are more of them than cores. */
const concurrency = Number(process.env["QUORATE_LANES"] ?? Math.min(2 * availableParallelism(), 8));

const isIn = (folders: readonly string[], { name }: Stage): boolean =>
  folders.some((folder) => name.startsWith(`test/${folder}/`));

/** Nice 5 gets a quarter of a core that other work keeps busy. Nice 19 would starve there. */
const withLowPriority = (stage: Stage): Stage =>
  process.platform === "win32"
    ? stage
    : { ...stage, command: ["nice", "-n", "5", ...stage.command] };

/** Every core is busy already. More threads and collections only cost Go's programs time. */
const withOneGoThread = (stage: Stage): Stage =>
  withEnvironment(stage, { GOMAXPROCS: "1", GOGC: "400" });

const words = process.argv.slice(2);
const wanted =
  words.length === 0
    ? [...checks, nodeTest("unit tests", unitTests()), ...integrationTests().map(testFile)]
    : selected([...unitTests(), ...integrationTests()].map(testFile), words);
const stages = runnable(wanted);
const groups = Object.groupBy(stages, (stage) => {
  if (!stage.name.startsWith("test/")) return "unit";
  if (isIn(computing, stage)) return "computing";
  if (isIn(exclusive, stage)) return "exclusive";
  return isIn(slow, stage) ? "slow" : "other";
});

const setup = hasGo && stages.length > (groups.unit?.length ?? 0) ? [buildPeers] : [];
if (setup.length > 0) console.log("Building Go's etcd meanwhile; the first time takes minutes.");
const unit = runStages((groups.unit ?? []).map(withLowPriority));
const failed = await runStages(setup);
const computed = unit.then(() => runStages((groups.computing ?? []).map(withLowPriority)));
const concurrent = [...(groups.slow ?? []), ...(groups.other ?? [])].map(withOneGoThread);
failed.push(
  ...(await runStages(groups.exclusive ?? [])),
  ...(await runStages(concurrent, concurrency)),
  ...(await unit),
  ...(await computed),
);
conclude(setup.length + stages.length, failed, wanted.length - stages.length);
