// Processor time and memory at a fixed rate. Both sides run at the same time, so they share the machine's noise
// (duet benchmarking). That works while they leave the cores partly idle.
//
//   npm run bench -- cost [--only=idle,small,aged,pods] [--sides=etcd,quorate] [--runs=3] [--seconds=240] [--charts]
//
// A side is etcd, quorate, node-20, or the bin/etcd of another build. --sides=quorate,quorate shows the error.
import { parseArgs } from "node:util";
import { writeCharts } from "../charts.ts";
import { machineText, minuteNow, writeResults } from "../results.ts";
import { chosen, type Figures } from "../side-by-side.ts";
import { type Load, measurePair, sideNamed } from "./pair.ts";
import { head, lines } from "./table.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    sides: { type: "string", default: "etcd,quorate" },
    runs: { type: "string", default: "3" },
    seconds: { type: "string", default: "240" },
    charts: { type: "boolean", default: false },
  },
});

const small: Load = {
  name: "small",
  title: "three members, 100 writes a second",
  members: 3,
  flags: ["-nodes=750", "-pods=2000", "-compact=5m"],
};

const loads: readonly Load[] = [
  { name: "idle", title: "three members, no clients", members: 3 },
  small,
  {
    ...small,
    name: "aged",
    title: `${small.title}, after a minute at full speed with compactions`,
    earlierFlags: ["-writers=20", "-pods=2000", "-compact=6s", "-warm-up=0", "-length=60s"],
  },
  {
    name: "pods",
    title: "one member, 670 writes a second, compaction and three watchers",
    members: 1,
    flags: ["-nodes=5000", "-pods=2000", "-compact=6s", "-watchers=3"],
  },
];

const [runs, seconds] = [Number(options.runs), Number(options.seconds)];
const names = options.sides.split(",");
if (names.length !== 2) throw new Error("--sides takes two names, separated by a comma");
if (!(runs >= 1 && seconds >= 4)) throw new Error("--runs is at least 1, and --seconds at least 4");
if (options.charts && options.sides !== "etcd,quorate")
  throw new Error("--charts draws only etcd,quorate");
const [first, second] = [sideNamed(names[0]!), sideNamed(names[1]!)];

const date = minuteNow();
const text: string[] = [];
function say(...more: string[]): void {
  console.log(more.join("\n"));
  text.push(...more);
}

say(
  `# Bench cost, ${date}\n\n${machineText()}`,
  `Medians of ${runs} runs of ${seconds} s. "Fresh" is the first quarter of a run, and "warm" the last half.`,
  "Processor time is the sum over the members. Memory is the largest member's, as its median while warm.\n",
  ...head(names),
);
const results = [];
for (const load of chosen(loads, options.only)) {
  const pairs: [Figures, Figures][] = [];
  for (let run = 0; run < runs; run++) {
    // The sides take turns to start first.
    const isSwapped = run % 2 === 1;
    const [one, other] = await measurePair(
      isSwapped ? [second, first] : [first, second],
      load,
      1000 * seconds,
    );
    pairs.push(isSwapped ? [other, one] : [one, other]);
  }
  say(...lines(load.title, pairs));
  results.push({ row: load.name, title: load.title, sides: names, pairs });
}
writeResults(`${date}-cost`, text.join("\n"), { date, results });
if (options.charts) {
  writeCharts(
    results.map(({ row, title, pairs }) => ({
      row,
      title,
      etcd: pairs.map((pair) => pair[0]),
      quorate: pairs.map((pair) => pair[1]),
    })),
  );
}
