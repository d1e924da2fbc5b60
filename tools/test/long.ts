// npm run test:long: test/long, and the other tiers with a new seed, at a larger scale and on each Node.
// `npm run test:long -- WORD…` runs only the stages whose name has one of the words.
// docs/testing.md describes the record of results, and the options --status, --minutes, --jobs, --record and --again.
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { nodeVersions } from "../../test/package/nodes.ts";
import { seedOr } from "../../test/seed.ts";
import { readCode } from "./code.ts";
import { dependentsOf, projectImports } from "./import-graph.ts";
import { type Code, readRecord, runRecorded, statusLines, statusOf } from "./record.ts";
import { conclude, root, type Stage } from "./stages.ts";
import {
  basicTests,
  e2eTests,
  filesMatching,
  longTests,
  onNode,
  selected,
  testStage,
  withEnvironment,
} from "./test-files.ts";

const usualScale = 10;

/** These need a larger scale to try every step, or to search for some minutes. */
const scales: Readonly<Record<string, number>> = {
  "test/bbolt/sums.test.ts": 15,
  "test/conformance/auth-matrix.test.ts": 25,
  "test/conformance/kvdiff.test.ts": 25,
  "test/console/browser.test.ts": 50,
  "test/e2e/cluster-faults.test.ts": 20,
  "test/e2e/cluster-mixed.test.ts": 150,
  "test/e2e/storage-faults.test.ts": 65,
  "test/fuzz/fuzz.test.ts": 50,
  "test/sim/autopilot.test.ts": 50,
  "test/sim/backup.test.ts": 15,
  "test/sim/client.test.ts": 20,
  "test/sim/neighbours.test.ts": 20,
  "test/sim/restarts.test.ts": 50,
};

/** These compare other people's programs on Go's etcd and on ours, and print a table. */
const comparisons = [
  "test/long/clients/suites.ts",
  "test/long/clients/kubernetes/main.ts",
  "test/long/clients/patroni/main.ts",
];

const socketTests =
  /^(src\/io\/http\/|test\/integration\/(tls|http2\/grpc-interop)|test\/e2e\/(tls|gateway)\.)/;

const files = [...basicTests(), ...e2eTests()];
const imports = projectImports();
const searches = dependentsOf(["test/scale.ts", "test/e2e/etcd-verdicts.ts"], imports);
for (const file of Object.keys(scales)) {
  if (!searches.has(file)) throw new Error(`${file} has a scale, but is not a test that uses one`);
}

const again = (label: string, file: string, environment: Record<string, string>): Stage => ({
  ...withEnvironment(testStage(file), environment),
  name: `${label} ${file}`,
});

const all: Stage[] = [
  ...longTests().map((file) => testStage(file)),
  ...[...comparisons, "tools/test/released.ts"].map((file) => ({
    name: file,
    command: [process.execPath, file],
    isLive: true,
  })),
  ...files
    .filter((file) => searches.has(file))
    .map((file) =>
      again("scaled", file, {
        QUORATE_SCALE: `${scales[file] ?? usualScale}`,
        QUORATE_RECORD: "check",
      }),
    ),
  ...files
    .filter((file) => socketTests.test(file))
    .map((file) => again("no-internals", file, { QUORATE_NODE_INTERNALS: "off" })),
  ...nodeVersions.flatMap((version) => e2eTests().map((file) => onNode(version, file))),
].map((stage) => ({ ...stage, minutesMax: 120 }));

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    status: { type: "boolean", default: false },
    again: { type: "boolean", default: false },
    minutes: { type: "string" },
    jobs: { type: "string", default: "1" },
    record: { type: "string", default: join(root, ".cache/long.jsonl") },
  },
});
const minutesMax = values.minutes === undefined ? undefined : Number(values.minutes);
if (minutesMax !== undefined && !(minutesMax > 0 && minutesMax <= 10_000)) {
  console.error(`--minutes is "${values.minutes}", not a number above 0 and up to 10000`);
  process.exit(2);
}
if (!/^[1-9]\d?$/.test(values.jobs)) {
  console.error(`--jobs is "${values.jobs}", not a whole number from 1 to 99`);
  process.exit(2);
}

/** The tests that name a page or pack the manual, themselves or through a file that they import. */
const pageReaders = dependentsOf(
  filesMatching("{test,tools/manual,tools/test}/**/*.ts").filter((file) =>
    /\.md["`]|(pack|release)\.mjs/.test(readFileSync(join(root, file), "utf8")),
  ),
  imports,
);
const file = resolve(values.record);
const presentCode = (): Code =>
  readCode(root, file, (stage) => pageReaders.has(stage.split(" ").at(-1)!));
const stages = selected(all, positionals);

if (values.status) {
  const [record, code] = [readRecord(file), presentCode()];
  console.log(statusLines(stages, record, code).join("\n"));
  if (stages.some(({ name }) => statusOf(name, record, code).state !== "passed"))
    process.exitCode = 1;
} else {
  const newSeed = randomInt(2 ** 30);
  const { outcomes, left } = await runRecorded(stages, {
    file,
    readCode: presentCode,
    chooseSeed: (ofFailure) => seedOr(ofFailure ?? newSeed),
    repeatsPassed: values.again,
    minutesMax,
    jobs: Number(values.jobs),
  });
  conclude(outcomes);
  console.log(statusLines(stages, readRecord(file), presentCode()).at(-1));
  if (left.length > 0) {
    console.log(`${left.length} stages are left for another run, beginning with ${left[0]}`);
    process.exitCode = 1;
  }
}
