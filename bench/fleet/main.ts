// A fleet of services. Each is a clientv3 client with its own P-256 certificate and a connection to each member.
// It keeps a lease of 10 s alive, and watches a setting that changes every 5 s.
//
//   npm run bench -- fleet [--only=start,steady,rolling,limited,kill,logins,users] [--sides=etcd,quorate]
//                          [--runs=1] [--services=N] [--seconds=120] [--percent=20]
//
// A side is etcd, quorate, node-20, or the bin/etcd of another build. --seconds is the length of the row steady.
// --percent is the share of the time in which the members of the row limited may run.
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
import { positiveInteger } from "../flags.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    sides: { type: "string", default: "etcd,quorate" },
    runs: { type: "string", default: "1" },
    services: { type: "string" },
    seconds: { type: "string", default: "120" },
    percent: { type: "string", default: "20" },
  },
});

interface Row {
  readonly name: string;
  readonly title: string;
  readonly counts: readonly number[];
  readonly sample: (side: Side, count: number) => Promise<Figures>;
  /** The sides run at the same time, as in the bench cost. The other rows fill the cores. */
  readonly isTogether?: boolean;
}

const rows: readonly Row[] = [
  { name: "start", title: "start at once, one member", counts: [3000], sample: startAtOnce },
  {
    name: "steady",
    title: "one member",
    counts: [1000],
    sample: (side, count) => steady(side, count, 1000 * Number(options.seconds)),
    isTogether: true,
  },
  { name: "rolling", title: "a rolling restart", counts: [5000, 5500], sample: rollingRestart },
  {
    name: "limited",
    title: `a rolling restart of members that run ${options.percent} % of the time`,
    counts: [1000],
    sample: (side, count) => limitedRestart(side, count, Math.min(100, Number(options.percent))),
  },
  { name: "kill", title: "a killed leader", counts: [5000], sample: killedLeader },
  {
    name: "logins",
    title: "one user, start at once",
    counts: [400],
    sample: (side, count) => logins(side, count, "one"),
  },
  {
    name: "users",
    title: "a user each, start at once",
    counts: [400],
    sample: (side, count) => logins(side, count, "own"),
  },
];

for (const flag of ["runs", "services", "seconds", "percent"] as const) {
  positiveInteger(flag, options[flag] ?? "1");
}
const names = options.sides.split(",");
const sides = names.map(sideNamed);

async function sampleSides({ sample, isTogether }: Row, count: number): Promise<Figures[]> {
  if (isTogether) return await Promise.all(sides.map((side) => sample(side, count)));
  const figures = [];
  for (const side of sides) figures.push(await sample(side, count));
  return figures;
}

const date = minuteNow();
const text = [
  `# Bench fleet, ${date}\n\n${machineText()} Runs: ${options.runs}.\n`,
  ...head(names),
];
console.log(text.join("\n"));
for (const row of chosen(rows, options.only)) {
  for (const count of options.services === undefined ? row.counts : [Number(options.services)]) {
    const runs: Figures[][] = [];
    while (runs.length < Number(options.runs)) runs.push(await sampleSides(row, count));
    const bySide = new Map(names.map((_name, at) => [`${at}`, runs.map((run) => run[at]!)]));
    const more = lines(`${count} services, ${row.title}`, bySide);
    console.log(more.join("\n"));
    text.push(...more);
  }
}
writeResults(`${date}-fleet`, text.join("\n"));
