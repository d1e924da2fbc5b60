// A fleet of services. Each is a clientv3 client with a connection to each member.
// It keeps a lease of 10 s alive, and watches a setting that changes every 5 s. It has its own P-256
// certificate, except in the rows registry and busy.
//
//   npm run bench -- fleet [--only=start,steady,rolling,limited,kill,logins,users,registry,busy]
//                          [--sides=etcd,quorate] [--runs=1] [--services=N] [--seconds=N] [--percent=20]
//                          [--neighbours=20] [--sharing=process]
//
// A side is etcd, quorate, node-20, or the bin/etcd of another build.
// --seconds is the length of the rows steady (120) and registry (360).
// --percent is the share of the time in which the members of the row limited may run.
// --neighbours is the number of endless loops in the row busy. The cores are shared by process or by thread.
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { type Side, sideNamed } from "../cost/pair.ts";
import { head, lines } from "../everyday/table.ts";
import { machineText, minuteNow, writeResults } from "../results.ts";
import { chosen, type Figures } from "../side-by-side.ts";
import {
  killedLeader,
  limitedRestart,
  logins,
  rollingRestart,
  startAtOnce,
  steady,
} from "./rows.ts";
import type { Sharing } from "./neighbours.ts";
import { busyMachine, registry } from "./registry.ts";
import { positiveInteger } from "../flags.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    sides: { type: "string", default: "etcd,quorate" },
    runs: { type: "string", default: "1" },
    services: { type: "string" },
    seconds: { type: "string" },
    percent: { type: "string", default: "20" },
    neighbours: { type: "string", default: "20" },
    sharing: { type: "string", default: "process" },
  },
});

interface Row {
  readonly name: string;
  readonly title: string;
  readonly counts: readonly number[];
  /** Returns the figures of each side. */
  readonly sample: (count: number) => Promise<Figures[]>;
}

type SampleSide = (side: Side, count: number) => Promise<Figures>;

/** Runs the sides at the same time, as the bench cost does. */
function together(sample: SampleSide): Row["sample"] {
  return (count) => Promise.all(sides.map((side) => sample(side, count)));
}

/** Runs one side after the other, for a load that fills the cores. */
function inTurn(sample: SampleSide): Row["sample"] {
  return async (count) => {
    const figures = [];
    for (const side of sides) figures.push(await sample(side, count));
    return figures;
  };
}

function sharingNamed(name: string): Sharing {
  if (name === "thread") return name;
  if (name !== "process") throw new Error("--sharing is either process or thread");
  if (readFileSync("/proc/sys/kernel/sched_autogroup_enabled", "utf8").trim() !== "1") {
    throw new Error("--sharing=process needs the sysctl kernel.sched_autogroup_enabled");
  }
  return name;
}

const rows: readonly Row[] = [
  {
    name: "start",
    title: "start at once, one member",
    counts: [3000],
    sample: inTurn(startAtOnce),
  },
  {
    name: "steady",
    title: "one member",
    counts: [1000],
    sample: together((side, count) => steady(side, count, 1000 * Number(options.seconds ?? 120))),
  },
  {
    name: "rolling",
    title: "a rolling restart",
    counts: [5000, 5500],
    sample: inTurn(rollingRestart),
  },
  {
    name: "limited",
    title: `a rolling restart of members that run ${options.percent} % of the time`,
    counts: [1000],
    sample: inTurn((side, count) =>
      limitedRestart(side, count, Math.min(100, Number(options.percent))),
    ),
  },
  { name: "kill", title: "a killed leader", counts: [5000], sample: inTurn(killedLeader) },
  {
    name: "logins",
    title: "one user, start at once",
    counts: [400],
    sample: inTurn((side, count) => logins(side, count, "one")),
  },
  {
    name: "users",
    title: "a user each, start at once",
    counts: [400],
    sample: inTurn((side, count) => logins(side, count, "own")),
  },
  {
    name: "registry",
    title: "three members",
    counts: [600],
    sample: together((side, count) => registry(side, count, 1000 * Number(options.seconds ?? 360))),
  },
  {
    name: "busy",
    title: `a rolling restart with ${options.neighbours} busy neighbours, by ${options.sharing}`,
    counts: [100],
    sample: (count) =>
      busyMachine(sides, count, {
        neighbours: Number(options.neighbours),
        sharing: sharingNamed(options.sharing),
      }),
  },
];

for (const flag of ["runs", "services", "seconds", "percent", "neighbours"] as const) {
  positiveInteger(flag, options[flag] ?? "1");
}
const names = options.sides.split(",");
const sides = names.map(sideNamed);

const date = minuteNow();
const text = [
  `# Bench fleet, ${date}\n\n${machineText()} Runs: ${options.runs}.\n`,
  ...head(names),
];
console.log(text.join("\n"));
for (const row of chosen(rows, options.only)) {
  for (const count of options.services === undefined ? row.counts : [Number(options.services)]) {
    const runs: Figures[][] = [];
    while (runs.length < Number(options.runs)) runs.push(await row.sample(count));
    const bySide = new Map(names.map((_name, at) => [`${at}`, runs.map((run) => run[at]!)]));
    const more = lines(`${count} services, ${row.title}`, bySide);
    console.log(more.join("\n"));
    text.push(...more);
  }
}
writeResults(`${date}-fleet`, text.join("\n"));
