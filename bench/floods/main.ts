// Measures a quiet client beside each flood, on a member of its own on loopback.
// node tools/run.mjs bench/floods/main.ts [--seconds=10] [--pods=20000] [--server=quorate] [FLOOD ...]
import { fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import {
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
} from "../../src/core/proto/index.ts";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { Connection, MiB, times } from "../../test/overload/connection.ts";
import { floods, podBytes, podPrefix } from "./kinds.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: "string", default: "10" },
    pods: { type: "string", default: "20000" },
    server: { type: "string", multiple: true, default: ["etcd", "quorate"] },
  },
});
const durationMs = 1000 * Number(values.seconds);
const pauseMs = 50;
/** A run ends early here, so that a server without a bound does not take the machine's memory. */
const residentBytesMax = 3072 * MiB;
const lease = { ID: 1n, TTL: 5 };

/** Writes and renews a lease twenty times a second. Returns the p99 of the writes, and how many failed. */
async function quietClient(quiet: Connection, isOver: () => boolean) {
  const waits: number[] = [];
  let failures = 0;
  const value = randomBytes(100);
  while (!isOver()) {
    const startedMs = performance.now();
    if ((await quiet.put("/registry/leases/quiet", value)).code !== 0) failures++;
    waits.push(performance.now() - startedMs);
    void quiet.call("Lease/LeaseKeepAlive", encodeLeaseKeepAliveRequest(lease));
    await sleep(pauseMs);
  }
  return { p99: waits.toSorted((a, b) => a - b)[Math.floor(0.99 * waits.length)]!, failures };
}

async function measure(kind: Kind, flood: string): Promise<(string | number)[]> {
  await using member = await ServerProcess.start({ kind });
  using quiet = new Connection(member.endpoint);
  for (let first = 0; first < Number(values.pods); first += 100) {
    const keyOf = (at: number): string => `${podPrefix}${Math.floor(at / 1000)}/${at}`;
    await Promise.all(times(100, (at) => quiet.put(keyOf(first + at), randomBytes(podBytes))));
  }
  await quiet.call("Lease/LeaseGrant", encodeLeaseGrantRequest(lease));
  const aloneUntilMs = performance.now() + durationMs;
  const alone = await quietClient(quiet, () => performance.now() > aloneUntilMs);
  const idleBytes = member.usage().residentBytes;
  const logStart = member.log.length;
  const flooder = fork(new URL("flooder.ts", import.meta.url), [flood, member.endpoint]);
  await once(flooder, "message");
  const startedMs = performance.now();
  let [peakBytes, namedMs] = [idleBytes, Infinity];
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, member.usage().residentBytes);
    if (peakBytes > residentBytesMax) flooder.kill("SIGKILL");
    if (member.log.includes("heaviest client", logStart)) {
      namedMs = Math.min(namedMs, performance.now() - startedMs);
    }
  }, pauseMs);
  const beside = await quietClient(quiet, () => performance.now() > startedMs + durationMs);
  clearInterval(sampler);
  if (flooder.exitCode !== null) throw new Error(`the flood ${flood} ended by itself`);
  flooder.kill("SIGKILL");
  const revoked = await quiet.call("Lease/LeaseRevoke", encodeLeaseKeepAliveRequest(lease));
  return [
    alone.p99.toFixed(1),
    beside.p99.toFixed(1),
    beside.failures,
    revoked.code === 0 ? "kept" : "lost",
    `${Math.round((peakBytes - idleBytes) / MiB)}${peakBytes > residentBytesMax ? ", cut short" : ""}`,
    namedMs === Infinity ? "never" : (namedMs / 1000).toFixed(1),
  ];
}

const unknown = positionals.find((name) => !Object.hasOwn(floods, name));
if (unknown !== undefined)
  throw new Error(`${unknown} is none of ${Object.keys(floods).join(", ")}`);
const columns = [
  "p99 alone, ms",
  "p99 beside, ms",
  "failures",
  "lease",
  "MiB above idle",
  "named, s",
];
const printRow = (cells: readonly unknown[]): void => console.log(`| ${cells.join(" | ")} |`);
printRow(["flood", "server", ...columns]);
printRow(times(2 + columns.length, () => "---"));
for (const flood of positionals.length > 0 ? positionals : Object.keys(floods)) {
  for (const kind of values.server)
    printRow([flood, kind, ...(await measure(kind as Kind, flood))]);
}
