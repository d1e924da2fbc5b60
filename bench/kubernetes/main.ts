// The writes of a modelled Kubernetes cluster, through clientv3 over mutual TLS (docs/performance.md).
//
//   npm run bench -- kubernetes [--only ROW,…] [--pairs N] [--seconds N] [--pods N] [--small] [--charts]
import { parseArgs } from "node:util";
import type { Kind } from "../../test/e2e/server-process.ts";
import { writeCharts } from "../charts.ts";
import { chosen, type Figures, type Row, sideBySide } from "../side-by-side.ts";
import { failuresOf, runLoad, worstP99Of } from "./run.ts";
import { mostNodes } from "./search.ts";
import { positiveInteger } from "../flags.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    pairs: { type: "string", default: "1" },
    seconds: { type: "string", default: "20" },
    pods: { type: "string", default: "20000" },
    small: { type: "boolean", default: false },
    charts: { type: "boolean", default: false },
  },
});

if (options.charts && options.small)
  throw new Error("--small gives no result that --charts could draw");

const p99MsMax = 100;
/** A server whose watchers are further behind at the end does not hold the load. */
const watchLagMsMax = 1000;
const [seconds, pods] = options.small
  ? [1, 200]
  : [positiveInteger("seconds", options.seconds), positiveInteger("pods", options.pods)];
const common = [`-length=${seconds}s`, `-warm-up=${seconds / 2}s`, `-pods=${pods}`];
const searched = options.small ? { first: 1000, most: 1000 } : { first: 10_000, most: 500_000 };

async function nodesHeld(kind: Kind, members: number): Promise<Figures> {
  const nodes = await mostNodes(searched, async (count) => {
    const outcome = await runLoad(kind, members, [...common, `-nodes=${count}`]);
    console.error(`${kind}, ${count} nodes: ${JSON.stringify(outcome)}`);
    const isOnTime =
      worstP99Of(outcome) <= p99MsMax && outcome.watchLagMilliseconds <= watchLagMsMax;
    return isOnTime && failuresOf(outcome) === 0;
  });
  return { nodes };
}

const loadRow = (
  name: string,
  title: string,
  flags: readonly string[],
  goals: Row["goals"] = {},
  members = 1,
): Row => ({
  name,
  title,
  goals: { "failed calls": { atMost: 0, own: true }, ...goals },
  sample: async (kind) => {
    const outcome = await runLoad(kind, members, [...common, ...flags]);
    if (failuresOf(outcome) > 0)
      console.error(`${kind}, ${name}: ${JSON.stringify(outcome.failures)}`);
    return {
      "writes/s": outcome.writesPerSecond,
      "p99 ms": worstP99Of(outcome),
      "failed calls": failuresOf(outcome),
      "CPU µs a write": outcome.cpuMicroseconds,
      "file MB": outcome.fileBytes / 1e6,
      "peak MiB": outcome.residentPeakBytes / 2 ** 20,
    };
  },
});

const rows: readonly Row[] = [
  {
    name: "nodes",
    title: "most nodes, one member",
    sample: (kind) => nodesHeld(kind, 1),
    goals: { nodes: { atLeast: 100_000, own: true } },
  },
  {
    name: "three-nodes",
    title: "most nodes, three members",
    sample: (kind) => nodesHeld(kind, 3),
    goals: {},
  },
  loadRow("updates", "100 writers of pods", ["-compact=0", "-watchers=0"], {
    "CPU µs a write": { atMost: 0.25 },
  }),
  loadRow("compacted", "… and a compaction every 3 s", ["-compact=3s", "-watchers=0"]),
  loadRow("watched", "… and three watchers", ["-compact=3s", "-watchers=3"], {
    "CPU µs a write": { atMost: 0.35 },
  }),
  loadRow(
    "three-updates",
    "100 writers of 20 kB, three members",
    ["-compact=0", "-watchers=0", "-pods=2000", "-pod-bytes=20000"],
    { "writes/s": { atLeast: 2 } },
    3,
  ),
  loadRow("steady", "20,000 nodes", ["-nodes=20000"], { "file MB": { atMost: 1 } }),
  loadRow("quiet", "750 nodes: 100 writes a second", ["-nodes=750", "-pods=2000", "-compact=5m"], {
    "CPU µs a write": { atMost: 0.6 },
    "peak MiB": { atMost: 180, own: true },
  }),
];

const results = await sideBySide({
  name: "kubernetes",
  rows: chosen(rows, options.only),
  pairs: options.small ? 1 : positiveInteger("pairs", options.pairs),
  about: [
    `The load is modelled. It is measured for ${seconds} s after a warm-up of half that, on ${pods} pods.`,
    `Nodes are held if no call fails and each kind of write has a p99 of at most ${p99MsMax} ms.`,
    "Servers, load and disk share the machine.",
  ],
  writesResults: !options.small,
});
if (options.charts) writeCharts(results);
