// Reads a server's event loop metrics before and after some work.
import { type ServerProcess } from "../../test/e2e/server-process.ts";

/** A cumulative histogram: the count of samples by upper bound in seconds. */
type Counts = Map<number, number>;

interface Reading {
  readonly delay: Counts;
  readonly busy: Counts;
  readonly majorPause: Counts;
  readonly heapBytes: number;
  readonly leaderChanges: number;
  readonly cpuMilliseconds: number;
  readonly atMs: number;
}

/** Milliseconds unless named otherwise; delays are the bounds of the buckets they fell in. */
export interface Stalls {
  readonly name: string;
  readonly took: number;
  readonly cpu: number;
  /** The longest event loop delay. */
  readonly stall: number;
  readonly stallP9999: number;
  /** The most processor time between two samples, which bounds the longest task. */
  readonly piece: number;
  readonly majorPause: number;
  readonly heapBytes: number;
  readonly leaderChanges: number;
}

function countsOf(metrics: string, name: string, label = ""): Counts {
  const counts: Counts = new Map();
  for (const [, bound, count] of metrics.matchAll(
    new RegExp(`^${name}_bucket\\{${label}le="([^"]+)"\\} (\\d+)`, "gm"),
  )) {
    counts.set(bound === "+Inf" ? Infinity : Number(bound), Number(count));
  }
  return counts;
}

const valueOf = (metrics: string, name: string): number =>
  Number(new RegExp(`^${name} (\\S+)`, "m").exec(metrics)?.[1] ?? Number.NaN);

async function readMonitor(server: ServerProcess, url: string): Promise<Reading> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  return {
    delay: countsOf(metrics, "quorate_event_loop_delay_seconds"),
    busy: countsOf(metrics, "quorate_event_loop_busy_seconds"),
    majorPause: countsOf(metrics, "quorate_gc_pause_seconds", 'kind="major",'),
    heapBytes: valueOf(metrics, "go_memstats_heap_sys_bytes"),
    leaderChanges: valueOf(metrics, "etcd_server_leader_changes_seen_total"),
    cpuMilliseconds: server.usage().cpuMilliseconds,
    atMs: performance.now(),
  };
}

/** Returns a quantile of the new samples, as its bucket's bound in milliseconds. */
function quantile(before: Counts, after: Counts, share: number): number {
  const grown = [...after].map(
    ([bound, count]) => [bound, count - (before.get(bound) ?? 0)] as const,
  );
  const wanted = Math.ceil((grown.at(-1)?.[1] ?? 0) * share);
  if (wanted === 0) return 0;
  return (grown.find(([, count]) => count >= wanted)?.[0] ?? Infinity) * 1000;
}

function between(name: string, before: Reading, after: Reading): Stalls {
  return {
    name,
    took: after.atMs - before.atMs,
    cpu: after.cpuMilliseconds - before.cpuMilliseconds,
    stall: quantile(before.delay, after.delay, 1),
    stallP9999: quantile(before.delay, after.delay, 0.9999),
    piece: quantile(before.busy, after.busy, 1),
    majorPause: quantile(before.majorPause, after.majorPause, 1),
    heapBytes: after.heapBytes,
    leaderChanges: after.leaderChanges - before.leaderChanges,
  };
}

/** Runs the work, and returns the server's event loop delays during it. */
export async function metered(
  name: string,
  server: ServerProcess,
  work: () => Promise<unknown>,
  url = `http://${server.endpoint}`,
): Promise<Stalls> {
  const before = await readMonitor(server, url);
  await work();
  return between(name, before, await readMonitor(server, url));
}

/** A server from its start until now. */
export async function sinceStart(name: string, server: ServerProcess): Promise<Stalls> {
  const none: Reading = {
    delay: new Map(),
    busy: new Map(),
    majorPause: new Map(),
    heapBytes: 0,
    // The first election does not count as a leader change.
    leaderChanges: 1,
    cpuMilliseconds: 0,
    atMs: performance.now(),
  };
  return between(name, none, await readMonitor(server, `http://${server.endpoint}`));
}
