// What a clientv3 that knows all three members notices of planned restarts and leadership transfers.
//   npm run bench -- restarts [--only rolling,move-leader,mixed] [--pairs 3] [--rate 200]
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { underLoad } from "../../test/e2e/restart-load.ts";
import type { Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { chosen, type Figures, type Row, sideBySide } from "../side-by-side.ts";

const { values: options } = parseArgs({
  options: {
    pairs: { type: "string", default: "3" },
    rate: { type: "string", default: "200" },
    only: { type: "string" },
    "no-results": { type: "boolean", default: false },
  },
});

/** Each member in turn is disturbed twice, with this long between two disturbances. */
const stepMs = 5000;

type Disturb = (cluster: TestCluster, at: number) => Promise<void>;

const restart: Disturb = async ({ members }, at) => {
  await members[at]!.end("SIGTERM");
  await members[at]!.restart();
};
const moveLeader: Disturb = (cluster, at) => cluster.moveLeader(cluster.members[at]!);

async function sample(kinds: readonly Kind[], disturb: Disturb): Promise<Figures> {
  await using cluster = await TestCluster.start(kinds, { readyMilliseconds: 120_000 });
  await cluster.leader();
  const disturbAll = async (): Promise<void> => {
    for (const at of [0, 1, 2, 0, 1, 2]) {
      await pause(stepMs);
      await disturb(cluster, at);
    }
    await pause(stepMs);
  };
  const load = { rate: Number(options.rate), deadlineMs: 5000 };
  const noticed = await underLoad(cluster.endpoints, disturbAll, load);
  for (const [error, count] of Object.entries(noticed.errors)) {
    console.error(`${kinds.join(" ")}: ${count} × ${error}`);
  }
  return {
    puts: noticed.puts,
    "failed puts": noticed.failedPuts,
    "failed gets": noticed.failedGets,
    "median ms": noticed.medianMs,
    "longest ms": noticed.longestMs,
    "writes, events or locks lost": noticed.lost,
    "applied or seen twice": noticed.twice,
  };
}

const none = { atMost: 0, own: true } as const;
const safety = { "writes, events or locks lost": none, "applied or seen twice": none };
const goals = {
  ...safety,
  "failed puts": none,
  "failed gets": none,
  "longest ms": { atMost: 250, own: true },
} as const;

const rows: readonly Row[] = [
  { name: "rolling", sample: (kind) => sample([kind, kind, kind], restart), goals },
  { name: "move-leader", sample: (kind) => sample([kind, kind, kind], moveLeader), goals },
  {
    name: "mixed",
    title: "rolling, with one member of Go's etcd",
    sample: (kind) => sample([kind, "etcd", kind], restart),
    goals: safety,
  },
];

await sideBySide({
  name: "restarts",
  rows: chosen(rows, options.only),
  pairs: Number(options.pairs),
  about: [`${options.rate} puts and as many gets a second, each with a deadline of 5 s.`],
  writesResults: !options["no-results"],
});
