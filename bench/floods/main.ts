// Measures a quiet client beside each flood, on a member of its own on loopback.
//   npm run bench -- floods [--only=FLOOD,...|all|cost] [--server=quorate] [--seconds=5] [--pods=20000]
//                           [--nice=10] [--baseline=ETCD]
// With --baseline, the bin/etcd of another build of ours, it also compares the processor time of a get.
import { execFileSync } from "node:child_process";
import { cpSync, globSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { MiB } from "../../test/overload/connection.ts";
import { costRows } from "./cost.ts";
import { FloodProcess } from "./flood-process.ts";
import { floods, mainFloods, storePods } from "./kinds.ts";
import { QuietClient } from "./quiet-client.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string" },
    server: { type: "string", multiple: true, default: ["etcd", "quorate"] },
    seconds: { type: "string", default: "5" },
    pods: { type: "string", default: "20000" },
    nice: { type: "string", default: "10" },
    baseline: { type: "string" },
  },
});
const floodMs = 1000 * Number(values.seconds);
const warmMs = 500;
const sampleMs = 20;
/** A run ends here, so that a server without a bound does not take the machine's memory. */
const memoryBytesMax = 8192 * MiB;
const flags = [`--quota-backend-bytes=${8192 * MiB}`];

/** Resident memory without mapped files, because Go's etcd maps its database. */
function memoryOf({ pid }: ServerProcess): number {
  return 1024 * Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]);
}

function after(ms: number): () => boolean {
  const endMs = performance.now() + ms;
  return () => performance.now() > endMs;
}

async function measure(kind: Kind, data: string, name: string): Promise<(string | number)[]> {
  const prepare = async ({ dataDirectory }: ServerProcess): Promise<void> => {
    cpSync(data, dataDirectory, { recursive: true });
    // The kernel must not write the copy while the member syncs.
    execFileSync("sync", globSync(`${dataDirectory}/member/*/*`));
  };
  await using member = await ServerProcess.start({ kind, flags, prepare });
  using quiet = await QuietClient.start(member.endpoint);
  await quiet.measure(after(warmMs));
  const alone = await quiet.measure(after(floodMs / 3));
  const idleBytes = memoryOf(member);
  const logStart = member.log.length;
  let peakBytes = idleBytes;
  let named = "never";
  using flood = await FloodProcess.start(name, member.endpoint, Number(values.nice));
  const startedMs = performance.now();
  const isCut = (): boolean => peakBytes > memoryBytesMax;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, memoryOf(member));
    if (isCut()) {
      clearInterval(sampler);
      process.kill(member.pid, "SIGKILL");
    }
    if (named !== "never" || kind === "etcd") return;
    const method = /heaviest client.*"method":"(\w*)"/.exec(member.log.slice(logStart))?.[1];
    if (method === undefined) return;
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    named = floods[name]!.method.test(method) ? seconds : `wrongly, as ${method}`;
  }, sampleMs);
  const isOver = after(floodMs);
  const beside = await quiet.measure(() => isOver() || isCut());
  clearInterval(sampler);
  if (!isCut()) flood.assertRunning();
  flood[Symbol.dispose]();
  const { answered, failed, lastError } = flood.outcomes;
  return [
    alone.p99Ms.toFixed(1),
    beside.p50Ms.toFixed(1),
    beside.p99Ms.toFixed(1),
    isCut() ? "unknown" : (beside.p99Ms / alone.p99Ms).toFixed(1),
    beside.failures,
    await quiet.lockState(),
    isCut() ? "ended above 8 GiB" : Math.round((peakBytes - idleBytes) / MiB),
    named,
    failed === 0 ? answered : `${answered}; ${failed} failed: ${lastError}`,
  ];
}

const printRow = (cells: readonly unknown[]): void => console.log(`| ${cells.join(" | ")} |`);

function printHead(columns: readonly string[]): void {
  console.log();
  printRow(columns);
  printRow(columns.map(() => "---"));
}

const { only, baseline } = values;
const asked = only === "all" ? Object.keys(floods) : (only?.split(",") ?? Object.keys(mainFloods));
const names = asked.filter((name) => name !== "cost");
const unknown = names.find((name) => !Object.hasOwn(floods, name));
if (unknown !== undefined) {
  throw new Error(`${unknown} is none of cost, ${Object.keys(floods).join(", ")}`);
}
if (asked.includes("cost") && baseline === undefined) throw new Error("cost needs --baseline");

for (const kind of names.length > 0 ? (values.server as Kind[]) : []) {
  await using loaded = await ServerProcess.start({ kind, flags });
  await storePods(loaded.endpoint, Number(values.pods));
  await loaded.end("SIGTERM");
  const latencies = ["p99 alone, ms", "p50 beside", "p99 beside", "multiple", "failed calls"];
  const rest = ["lease and lock", "MiB above idle", "named after, s", "flood's answers"];
  printHead([`flood on ${kind}`, ...latencies, ...rest]);
  for (const name of names) printRow([name, ...(await measure(kind, loaded.dataDirectory, name))]);
}
if (baseline !== undefined) {
  printHead(["load", "µs a get", "in the baseline", "cost"]);
  for (const row of await costRows(baseline)) printRow(row);
} else if (only === undefined) {
  console.log("\nThe cost without a flood was not measured. It needs --baseline.");
}
