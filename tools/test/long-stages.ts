// The stages of the long tier: test/long, and the other tiers with their bulk, at a larger scale and on each Node.
import { nodeVersions } from "../../test/package/nodes.ts";
import { dependentsOf, projectImports } from "./import-graph.ts";
import type { Stage } from "./stages.ts";
import {
  basicTests,
  e2eStage,
  e2eTests,
  longTests,
  onNode,
  testStage,
  withEnvironment,
} from "./test-files.ts";

const usualScale = 10;

/** These need a larger scale to try every step, or to search for some minutes. */
const scales: Readonly<Record<string, number>> = {
  "test/bbolt/sums.test.ts": 15,
  "test/conformance/auth-matrix.test.ts": 25,
  "test/conformance/kvdiff.test.ts": 25,
  "test/centre/console/browser.test.ts": 50,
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
  "test/long/clients/patroni/revocation.ts",
];

/** These judge latency, memory or request rates, bind a fixed port, or use every core themselves. */
const needsQuietMachine = /^test\/long\//;

const socketTests =
  /^(src\/io\/http\/|test\/integration\/(tls|http2\/grpc-interop)|test\/e2e\/(tls|gateway)\.)/;

const files = [...basicTests(), ...e2eTests()];
const imports = projectImports();
const searches = dependentsOf(["test/support/scale.ts", "test/e2e/etcd-verdicts.ts"], imports);
const withBulk = dependentsOf(["test/support/bulk.ts"], imports);
for (const file of Object.keys(scales)) {
  if (!searches.has(file)) throw new Error(`${file} has a scale, but is not a test that uses one`);
}

const again = (label: string, file: string, environment: Record<string, string>): Stage => ({
  ...withEnvironment(testStage(file), environment),
  name: `${label} ${file}`,
});

export const longStages: readonly Stage[] = [
  ...longTests().map((file) => testStage(file)),
  ...comparisons.map((file) => ({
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
    .filter((file) => withBulk.has(file))
    .map((file) => ({ ...e2eStage(file), name: `whole ${file}` })),
  ...files
    .filter((file) => socketTests.test(file))
    .map((file) => again("no-internals", file, { QUORATE_NODE_INTERNALS: "off" })),
  ...nodeVersions.flatMap((version) => e2eTests().map((file) => onNode(version, file))),
].map((stage) => ({ ...stage, minutesMax: 120, runsAlone: needsQuietMachine.test(stage.name) }));
