// npm run test:long: test/long, the random searches with new seeds, and other people's programs.
// `npm run test:long -- WORD…` runs only the stages whose name has one of the words.
import { randomInt } from "node:crypto";
import { buildPeers } from "./checks.ts";
import { runOnAllCores } from "./cores.ts";
import { dependentsOf, projectImports } from "./import-graph.ts";
import { conclude, runStages, type Stage } from "./stages.ts";
import {
  integrationTests,
  longTests,
  selected,
  testFile,
  unitTests,
  withEnvironment,
} from "./test-files.ts";

const seed = Number(process.env["QUORATE_SEED"] ?? randomInt(2 ** 30));

/** Files of `npm test`, with the variables that make them search longer. */
const searches: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "test/sim/smoke.test.ts": { SIM_FROM: `${seed}`, SIM_SEEDS: "300" },
  "test/sim/rafthttp.test.ts": { SIM_BYTES_FROM: `${seed}`, SIM_BYTES_SEEDS: "24" },
  "test/sim/restarts.test.ts": { SIM_SEEDS: "200" },
  "test/sim/neighbours.test.ts": {},
  "test/sim/client.test.ts": { QUORATE_CLIENT_SEEDS: `${seed}-${seed + 39}` },
  "test/neighbours/search.test.ts": { QUORATE_NEIGHBOUR_SEEDS: `${seed}-${seed + 59}` },
  "test/neighbours/known.test.ts": {},
  "test/raft/differential.test.ts": { RAFTDIFF_STEPS: "1000000" },
  "test/conformance/kvdiff.test.ts": { QUORATE_CALLS: "200000" },
  "test/conformance/auth-matrix.test.ts": { QUORATE_FORMS: "25" },
  "test/backup/simulated.test.ts": { QUORATE_BACKUP_SEEDS: "20", QUORATE_BACKUP_STEPS: "all" },
  "test/healing/simulated.test.ts": { QUORATE_REPAIRS: "100", QUORATE_REPAIR_STRIDE: "3" },
  "test/autopilot/simulated.test.ts": { QUORATE_AUTOPILOT_SEEDS: "300" },
  "test/e2e/single-faults.test.ts": { QUORATE_SINGLE_FAULTS: "10" },
  "test/bbolt/crash.test.ts": { SEEDS: "20" },
  "test/e2e/crash.test.ts": { QUORATE_CRASH_ROUNDS: "20", QUORATE_LINEARIZABLE_SECONDS: "30" },
  "test/e2e/power-cut.test.ts": { QUORATE_POWER_CUTS: "20" },
  "test/e2e/storage-faults.test.ts": { QUORATE_STORAGE_FAULTS: "all" },
  "test/sim/porcupine.test.ts": { PORCUPINE_SEEDS: "20" },
  "test/bbolt/history.test.ts": { SEEDS: "30" },
  "test/e2e/cluster.test.ts": {},
  "test/e2e/restarts.test.ts": {},
  "test/e2e/cluster-slow.test.ts": {},
  "test/healing/repair.test.ts": {},
  "test/client/recipes.test.ts": { QUORATE_RECIPES: "all" },
  "test/operations/space.test.ts": { QUORATE_RECOVERY_STEPS: "all" },
};

/** These compare other people's programs on Go's etcd and on ours, and print a table. */
const comparisons = [
  "test/long/clients/suites.ts",
  "test/long/clients/kubernetes/main.ts",
  "test/long/clients/patroni/main.ts",
];

/** Every file that asks for the tier, itself or through a helper, runs again with QUORATE_LONG=1. */
const imports = projectImports();
const tiered = dependentsOf(["test/tier.ts"], imports);
const files = [...unitTests(), ...integrationTests()];
const repeated = files.filter((file) => tiered.has(file) || file in searches);

/** Of the other files, only the tests that `npm test` leaves out run. */
const withLongTests = dependentsOf(["test/long-test.ts"], imports);
const partly = files.filter((file) => withLongTests.has(file) && !repeated.includes(file));

/** These run once more without Node's internals. */
const socketTests =
  /^(src\/io\/http\/|test\/integration\/(tls|http2\/grpc-interop)|test\/e2e\/(tls|gateway)\.)/;

const all: Stage[] = [
  ...files
    .filter((file) => socketTests.test(file))
    .map((file) => ({
      ...withEnvironment(testFile(file), { QUORATE_NODE_INTERNALS: "off" }),
      name: `search without internals ${file}`,
    })),
  ...repeated.map((file) => ({
    ...withEnvironment(testFile(file), { QUORATE_LONG: "1", ...searches[file] }),
    name: `search ${file}`,
  })),
  ...partly.map((file) => ({
    ...withEnvironment(testFile(file, "--test-name-pattern=\\(long\\)$"), { QUORATE_LONG: "1" }),
    name: `search ${file}`,
  })),
  ...longTests().map((file) => testFile(file)),
  ...comparisons.map((file) => ({ name: file, command: [process.execPath, file], isLive: true })),
].map((stage) => ({ ...withEnvironment(stage, { QUORATE_SEED: `${seed}` }), minutesMax: 120 }));

const stages = selected(all, process.argv.slice(2));
console.log(`QUORATE_SEED=${seed} repeats this run.`);

/** The files of `npm test` bear a busy machine, except that the attacks now judge latency. */
const bearsLoad = ({ name }: Stage): boolean => /^search (?!test\/attacks)/.test(name);
conclude([
  ...(await runStages([buildPeers])),
  ...(await runOnAllCores(stages.filter(bearsLoad))),
  ...(await runStages(stages.filter((stage) => !bearsLoad(stage)))),
]);
