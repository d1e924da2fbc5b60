// npm run test:long: test/long, the random searches with new seeds, and other people's programs.
// `npm run test:long -- WORD…` runs only the stages whose name has one of the words.
import { randomInt } from "node:crypto";
import { buildPeers, runnable } from "./requirements.ts";
import { conclude, runStages, type Stage } from "./stages.ts";
import { longTests, selected, testFile, withEnvironment } from "./test-files.ts";

const seed = Number(process.env["QUORATE_SEED"] ?? randomInt(2 ** 30));

/** Files of `npm test`, with the variables that make them search longer. All get QUORATE_LONG=1. */
const searches: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "test/sim/smoke.test.ts": { SIM_FROM: `${seed}`, SIM_SEEDS: "300" },
  "test/sim/rafthttp.test.ts": { SIM_BYTES_FROM: `${seed}`, SIM_BYTES_SEEDS: "24" },
  "test/sim/client.test.ts": { QUORATE_CLIENT_SEEDS: `${seed}-${seed + 39}` },
  "test/raft/differential.test.ts": { RAFTDIFF_STEPS: "1000000" },
  "test/conformance/kvdiff.test.ts": { QUORATE_CALLS: "200000" },
  "test/conformance/auth-matrix.test.ts": { QUORATE_FORMS: "25" },
  "test/backup/simulated.test.ts": { QUORATE_BACKUP_SEEDS: "20", QUORATE_BACKUP_STEPS: "all" },
  "test/healing/simulated.test.ts": { QUORATE_REPAIRS: "100", QUORATE_REPAIR_STRIDE: "3" },
  "test/autopilot/simulated.test.ts": { QUORATE_AUTOPILOT_SEEDS: "300" },
  "test/bbolt/crash.test.ts": { SEEDS: "20" },
  "test/e2e/crash.test.ts": { QUORATE_CRASH_ROUNDS: "20", QUORATE_LINEARIZABLE_SECONDS: "30" },
  "test/e2e/power-cut.test.ts": { QUORATE_POWER_CUTS: "20" },
  "test/e2e/storage-faults.test.ts": { QUORATE_STORAGE_FAULTS: "all" },
  "test/sim/porcupine.test.ts": { PORCUPINE_SEEDS: "20" },
  "test/bbolt/history.test.ts": { SEEDS: "30" },
  "test/bbolt/sums.test.ts": {},
  "test/e2e/cluster.test.ts": {},
  "test/e2e/cluster-faults.test.ts": {},
  "test/e2e/cluster-mixed.test.ts": {},
  "test/e2e/cluster-slow.test.ts": {},
  "test/e2e/handover.test.ts": {},
  "test/e2e/large-answer.test.ts": {},
  "test/healing/repair.test.ts": {},
  "test/console/browser.test.ts": {},
  "test/package/git.test.ts": {},
  "test/proxy/renewals.test.ts": {},
  "test/client/recipes.test.ts": { QUORATE_RECIPES: "all" },
  "test/operations/space.test.ts": { QUORATE_RECOVERY_STEPS: "all" },
};

/** These compare other people's programs on Go's etcd and on ours, and print a table. */
const comparisons = [
  "test/long/clients/suites.ts",
  "test/long/clients/kubernetes/main.ts",
  "test/long/clients/patroni/main.ts",
];

const all: Stage[] = [
  ...Object.entries(searches).map(([file, variables]) => ({
    ...withEnvironment(testFile(file), { QUORATE_LONG: "1", ...variables }),
    name: `search ${file}`,
  })),
  ...longTests().map(testFile),
  ...comparisons.map((file) => ({ name: file, command: [process.execPath, file], isLive: true })),
].map((stage) => ({ ...withEnvironment(stage, { QUORATE_SEED: `${seed}` }), minutesMax: 120 }));

const wanted = selected(all, process.argv.slice(2));
const stages = [buildPeers, ...runnable(wanted)];
console.log(`QUORATE_SEED=${seed} repeats this run.`);
conclude(stages.length, await runStages(stages), wanted.length + 1 - stages.length);
