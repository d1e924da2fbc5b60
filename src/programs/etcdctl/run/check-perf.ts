// check perf: a minute of writes at a steady rate, and whether the cluster kept up.
import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Client } from "../cluster/client.ts";
import { pause, readSettings } from "../../../terminal/connection/index.ts";
import { bar, ProgressLine } from "../../../terminal/printing/index.ts";
import {
  belowPrefix,
  compactAt,
  defragmentAll,
  type Load,
  loadOf,
  mustBeEmpty,
} from "./check-common.ts";
import { type LoadResult, manyClients, writeLoad } from "./check-load.ts";

const workloads: Readonly<Record<Load, { perSecond: number; clients: number }>> = {
  s: { perSecond: 150, clients: 50 },
  m: { perSecond: 1000, clients: 200 },
  l: { perSecond: 8000, clients: 500 },
  xl: { perSecond: 15_000, clients: 1000 },
};
const durationMs = 60_000;
/** After a late timer, the load catches up on this much time at most. */
const catchUpMs = 100;
const slowestSecondsMax = 0.5;
const deviationSecondsMax = 0.1;
/** The throughput must exceed this fraction of the target rate. */
const throughputFractionMin = 0.9;

export async function checkPerf(call: Call): Promise<number> {
  const workload = workloads[loadOf(call)];
  const prefix = call.flags.string("prefix");
  const clients = await manyClients(call, await readSettings(call), workload.clients);
  const first = clients[0]!;
  const interrupted = new AbortController();
  const onInterrupt = (): void => interrupted.abort();
  process.once("SIGINT", onInterrupt);
  try {
    await mustBeEmpty(first, prefix, `Delete with 'etcdctl del --prefix ${prefix}' first`);
    const next = pacedWrites(workload.perSecond, interrupted.signal);
    const sizes = { keyBytes: 256, valueBytes: 1024 };
    const result = await writeLoad(clients, { prefix, ...sizes, next });
    await cleanUp(first, prefix);
    if (call.flags.bool("auto-defrag")) await defragmentAll(first);
    return verdict(call, result, workload.perSecond);
  } finally {
    process.off("SIGINT", onInterrupt);
    for (const client of clients) client[Symbol.dispose]();
  }
}

/**
 * Returns a function to call before each write. It waits until that write is due, and resolves to
 * false when the minute is over or the signal has aborted.
 */
function pacedWrites(perSecond: number, signal: AbortSignal): () => Promise<boolean> {
  const startMs = performance.now();
  const progress = new ProgressLine();
  let dueMs = startMs;
  return async () => {
    const nowMs = performance.now();
    dueMs = Math.max(dueMs + 1000 / perSecond, nowMs - catchUpMs);
    const isOver = dueMs - startMs >= durationMs;
    if (isOver || signal.aborted) {
      progress[Symbol.dispose]();
      return false;
    }
    progress.show(bar((nowMs - startMs) / durationMs));
    if (dueMs > nowMs) await pause(dueMs - nowMs, signal);
    return !signal.aborted;
  };
}

async function cleanUp(client: Client, prefix: string): Promise<void> {
  const { call } = client;
  const timeoutMs = 30_000;
  try {
    const { header } = await client.ask(methods.deleteRange, belowPrefix(prefix), { timeoutMs });
    if (call.flags.bool("auto-compact")) await compactAt(client, header?.revision ?? 0);
  } catch (error) {
    if (!(error instanceof ExitError)) throw error;
    call.out(`FAIL: Cleanup failed during key deletion: ERROR(${error.message})\n`);
  }
}

/**
 * Prints the result exactly as etcdctl does, which includes adding 1 to the rate and leaving
 * "FAIL:" off the last two failures. Returns the exit code.
 */
function verdict({ out }: Call, result: LoadResult, expected: number): number {
  let isGood = true;
  const judge = (passes: boolean, good: string, bad: string): void => {
    isGood &&= passes;
    out(`${passes ? good : bad}\n`);
  };
  if (result.errors.size > 0) {
    judge(false, "", "FAIL: too many errors");
    for (const [text, count] of result.errors) out(`FAIL: ERROR(${text}) -> ${count}\n`);
  }
  const writes = `${Math.trunc(result.perSecond) + 1} writes/s`;
  judge(
    result.perSecond / expected > throughputFractionMin,
    `PASS: Throughput is ${writes}`,
    `FAIL: Throughput too low: ${writes}`,
  );
  const slowest = `${result.slowestSeconds.toFixed(6)}s`;
  judge(
    result.slowestSeconds <= slowestSecondsMax,
    `PASS: Slowest request took ${slowest}`,
    `Slowest request took too long: ${slowest}`,
  );
  const deviation = `${result.deviationSeconds.toFixed(6)}s`;
  judge(
    result.deviationSeconds <= deviationSecondsMax,
    `PASS: Stddev is ${deviation}`,
    `Stddev too high: ${deviation}`,
  );
  out(isGood ? "PASS\n" : "FAIL\n");
  return isGood ? 0 : 1;
}
