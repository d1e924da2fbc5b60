// What an ordinary cluster costs: three members with mutual TLS for clients and peers, under the writes
// of a modelled Kubernetes cluster (docs/performance.md).
//
//   npm run bench -- everyday [--only=LOAD,…] [--runs=5] [--seconds=30] [--short] [--charts]
//                             [--baseline=ETCD] [--percent=3]
//
// The loads are idle, small, large, full and starved. The last gives each member --percent of the time.
// --short makes three runs of 8 s of the first three.
// --baseline names the bin/etcd of another build of ours.
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { executable, type Kind } from "../../test/e2e/server-process.ts";
import { nodeFolder, nodeVersions } from "../../test/package/nodes.ts";
import { projectRoot } from "../../test/project-root.ts";
import { writeCharts } from "../charts.ts";
import { failuresOf, startMembers, worstP99Of } from "../kubernetes/run.ts";
import { machineText, minuteNow, type RowResult, writeResults } from "../results.ts";
import { chosen, type Figures } from "../side-by-side.ts";
import { Meter } from "./meter.ts";
import { measureStarved } from "./starved.ts";
import { head, lines, type Runs } from "./table.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    runs: { type: "string" },
    seconds: { type: "string" },
    percent: { type: "string" },
    short: { type: "boolean", default: false },
    baseline: { type: "string" },
    charts: { type: "boolean", default: false },
  },
});

function positive(flag: "runs" | "seconds" | "percent", otherwise: number): number {
  const value = Number(options[flag] ?? otherwise);
  if (Number.isInteger(value) && value > 0) return value;
  throw new Error(`--${flag} takes a positive whole number, not "${options[flag]}"`);
}

const runCount = positive("runs", options.short ? 3 : 5);
const measuredMs = 1000 * positive("seconds", options.short ? 8 : 30);
const warmUpMs = measuredMs / 2;
const percent = Math.min(100, positive("percent", 3));

interface Server {
  readonly name: string;
  readonly kind: Kind;
  readonly program: string;
  /** A prefix for the program's command. */
  readonly wrapper: readonly string[];
}

interface Load {
  readonly name: string;
  readonly title: string;
  readonly measure: (server: Server) => Promise<Figures>;
}

const loads: readonly Load[] = [
  { name: "idle", title: "no clients", measure: (server) => measure(server) },
  {
    name: "small",
    title: "100 writes a second",
    measure: (server) => measure(server, "-nodes=750"),
  },
  {
    name: "large",
    title: "670 writes a second",
    measure: (server) => measure(server, "-nodes=5000"),
  },
  {
    name: "full",
    title: "100 writers of pods, at full speed",
    measure: (server) => measure(server, "-writers=100"),
  },
  {
    name: "starved",
    title: `fresh members that run ${percent} % of the time`,
    measure: (server) => measureStarved({ ...server, percent, measuredMs }),
  },
];

const asked = chosen(loads, options.only ?? (options.short ? "idle,small,large" : undefined));
const [oldestNode] = nodeVersions;
const servers: Server[] = [
  { name: "etcd", kind: "etcd", program: executable("etcd"), wrapper: [] },
  { name: "Quorate", kind: "quorate", program: executable("quorate"), wrapper: [] },
  {
    // An install by npm runs this file on the machine's Node.
    name: `Quorate, Node ${oldestNode}`,
    kind: "quorate",
    program: join(projectRoot, "dist/etcd.js"),
    wrapper: [join(nodeFolder(oldestNode), "node")],
  },
];
if (options.baseline !== undefined)
  servers.push({ name: "baseline", kind: "quorate", program: options.baseline, wrapper: [] });

/** `rate` is a flag of kubeload. Without it no client connects. */
async function measure({ kind, wrapper }: Server, rate?: string): Promise<Figures> {
  await using started = await startMembers(kind, { count: 3, hasPeerTls: true, wrapper });
  const { members } = started.cluster;
  using meter = new Meter(members.map(({ pid }) => pid));
  const times = [`-warm-up=${warmUpMs}ms`, `-length=${measuredMs}ms`];
  const report = await (rate === undefined
    ? pause(warmUpMs + measuredMs, undefined)
    : started.load([rate, ...times, "-pods=2000", "-compact=0"]));
  // kubeload first creates the objects, so its phases are counted back from its end.
  const endMs = performance.now() - (report?.watchLagMilliseconds ?? 0);
  const warm = meter.perSecond(endMs - measuredMs, endMs);
  const first = meter.perSecond(endMs - measuredMs - warmUpMs, endMs - measuredMs);
  return {
    "CPU ms/s": warm.cpuMs,
    "CPU ms/s, warming up": first.cpuMs,
    "wake-ups/s": warm.wakeUps,
    "MiB a member": Math.max(...members.map((one) => one.usage().residentBytes)) / 2 ** 20,
    "disk kB/s": warm.writtenBytes / 1000,
    ...(report && {
      "completed writes/s": report.writesPerSecond,
      "p50, ms": report.p50Milliseconds,
      "slowest kind's p99, ms": worstP99Of(report),
      "failed calls": failuresOf(report),
    }),
  };
}

const text: string[] = [];
function say(...more: string[]): void {
  console.log(more.join("\n"));
  text.push(...more);
}

/** Runs the servers in turn. A failed run is reported, and the others still run. */
async function alternate(load: Load): Promise<Runs> {
  const runs = new Map(servers.map(({ name }): [string, Figures[]] => [name, []]));
  for (let run = 1; run <= runCount; run++) {
    for (const server of servers) {
      const { name, kind, program } = server;
      if (kind === "quorate") process.env["QUORATE_SERVER"] = program;
      try {
        runs.get(name)!.push(await load.measure(server));
      } catch (error) {
        say(`| ${load.title} | FAILED in run ${run}, ${name}: ${String(error).split("\n")[0]} |`);
        process.exitCode = 1;
      }
    }
  }
  return runs;
}

const date = minuteNow();
say(
  `# Bench everyday, ${date}\n\n${machineText()}`,
  `Medians of ${runCount} alternated runs, with their range in brackets.`,
  `Each measures ${measuredMs / 1000} s after a warm-up of ${warmUpMs / 1000} s.`,
  "Starved members have no warm-up and no TLS.",
  "Memory is the largest member's. The other figures are sums over the three members.\n",
  ...head(servers.map(({ name }) => name)),
);
const results: (RowResult & Record<"oldestNode" | "baseline", readonly Figures[]>)[] = [];
for (const load of asked) {
  const runs = await alternate(load);
  say(...lines(load.title, runs));
  const [etcd = [], quorate = [], oldest = [], baseline = []] = runs.values();
  results.push({ row: load.name, title: load.title, etcd, quorate, oldestNode: oldest, baseline });
}
writeResults(`${date}-everyday`, text.join("\n"), { date, results });
if (options.charts) writeCharts(results);
