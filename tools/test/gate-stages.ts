// Chooses the stages of the long tier that a release must pass. Together they must fit into two hours on two cores.
import { longStages } from "./long-stages.ts";
import type { Stage } from "./stages.ts";
import { withEnvironment } from "./test-files.ts";

/** A count of seeds, unlike a time limit, makes every machine test the same cases. */
const gateScale = 3;

const tlsAndPackage = ["test/e2e/tls.", "test/integration/tls/", "test/package/bytecode."];

/** The beginnings of paths, by the label in front of a stage's name. */
const chosen: Readonly<Record<string, readonly string[]>> = {
  "": [
    "test/long/etcd-suites/",
    "test/long/upgrade.",
    "test/long/centre-drills.",
    "test/long/centre-model.",
    "test/long/centre-mutants.",
    "test/long/old-directories.",
    "test/long/burst-memory.",
    "test/long/flood-memory.",
    "test/long/watch-memory.",
    "test/long/life/",
    "test/long/release.",
    "test/long/operator-mutants.",
    "test/long/thresholds.",
    "test/long/systemd-drills.",
    "test/long/clients/kubernetes/",
  ],
  scaled: [
    "test/sim/",
    "test/fuzz/",
    "test/bbolt/",
    "test/conformance/",
    "test/e2e/cluster-faults.",
    "test/e2e/cluster-mixed.",
    "test/e2e/cluster-mixed-crashes.",
    "test/e2e/power-cut.",
    "src/",
  ],
  "no-internals": ["src/", "test/"],
  // CI repeats a few more tests of TLS, auth and sockets on Node 20.
  "node-20": [
    "test/attacks/",
    "test/backup/hung-folder.",
    "test/conformance/auth-matrix.",
    "test/e2e/auth-cost.",
    "test/e2e/authors.",
    "test/e2e/ctl/access.",
    "test/e2e/gateway-",
    "test/e2e/http-surface.",
    "test/e2e/process.",
    "test/e2e/stop.",
    "test/e2e/tls-listeners.",
    "test/e2e/wildcard.",
    "test/integration/http2/go-differential.",
    "test/integration/tls/ports.",
    "test/integration/tls/short-keys.",
    "test/integration/tls/verdicts.",
    "test/centre/commands/authors.",
    "test/package/",
    "test/proxy/auth.",
  ],
  "node-22": tlsAndPackage,
  "node-24": tlsAndPackage,
  "node-26": tlsAndPackage,
};

function stagesMatching(label: string, path: string): Stage[] {
  const prefix = `${label} ${path}`.trim();
  const found = longStages.filter(({ name }) =>
    name.replace(/^(node-\d+)\S*/, "$1").startsWith(prefix),
  );
  if (found.length === 0) throw new Error(`the gate lists "${prefix}", which matches no stage`);
  if (label !== "scaled") return found;
  return found.map((stage) => withEnvironment(stage, { QUORATE_SCALE: `${gateScale}` }));
}

const listed = Object.entries(chosen).flatMap(([label, paths]) =>
  paths.flatMap((path) => stagesMatching(label, path)),
);

/** The files whose bulk CI leaves out. A scaled stage has already run its file whole. */
const whole = stagesMatching("whole", "").filter(
  ({ name }) => !listed.some((stage) => stage.name === name.replace("whole", "scaled")),
);

export const gateStages: readonly Stage[] = [...listed, ...whole].map((stage) => ({
  ...withEnvironment(stage, { CI: "true" }),
  maySkip: false,
}));
