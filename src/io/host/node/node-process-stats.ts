import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { constants, performance, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { Histogram } from "../../../base/index.ts";
import { gcBoundsSeconds, type ProcessStats, type Quantiles } from "../process-stats.ts";

const quantiles = [0, 0.25, 0.5, 0.75, 1];
/** Pauses remembered for their quantiles; Go remembers 256. */
const pausesMax = 256;
const noLimit = 2 ** 64;

/** Names of garbage collections, by the `kind` of Node's performance entries. */
const gcKinds: Readonly<Record<number, string>> = {
  [constants.NODE_PERFORMANCE_GC_MINOR]: "minor",
  [constants.NODE_PERFORMANCE_GC_MAJOR]: "major",
  [constants.NODE_PERFORMANCE_GC_INCREMENTAL]: "incremental",
  [constants.NODE_PERFORMANCE_GC_WEAKCB]: "weak callbacks",
};

/** Pauses of the collector, as they happen. */
class GcPauses {
  readonly byKind = new Map<string, Histogram>(
    Object.values(gcKinds).map((kind) => [kind, new Histogram(gcBoundsSeconds)]),
  );
  readonly #recent: number[] = [];
  #at = 0;
  #sum = 0;
  #count = 0;
  lastAtMs = 0;

  constructor() {
    const observer = new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) {
        const { duration, startTime } = entry;
        const { kind } = (entry as { detail?: unknown }).detail as { kind: number };
        this.#add(duration, startTime);
        this.byKind.get(gcKinds[kind] ?? "")?.observe(duration / 1000);
      }
    });
    observer.observe({ entryTypes: ["gc"] });
  }

  #add(durationMs: number, startMs: number): void {
    this.#recent[this.#at++ % pausesMax] = durationMs / 1000;
    this.#sum += durationMs / 1000;
    this.#count++;
    this.lastAtMs = performance.timeOrigin + startMs;
  }

  read(): Quantiles {
    const sorted = this.#recent.toSorted((a, b) => a - b);
    const at = (quantile: number): number =>
      sorted[Math.round(quantile * (sorted.length - 1))] ?? 0;
    return {
      quantiles: quantiles.map((quantile) => [quantile, at(quantile)] as const),
      sum: this.#sum,
      count: this.#count,
    };
  }
}

/** Starts observing garbage collections. Call the returned function at each scrape. */
export function nodeProcessStats(): () => ProcessStats {
  const pauses = new GcPauses();
  let cached: ProcessStats | undefined;
  return () => {
    if (cached !== undefined) return cached;
    cached = {
      ...readStats(),
      ...readProc(),
      gcPauses: () => pauses.read(),
      gcSeconds: pauses.byKind,
      lastGcSeconds: pauses.lastAtMs / 1000,
    };
    // Cache the figures for this event loop iteration, so that one scrape reads them only once.
    setImmediate(() => (cached = undefined));
    return cached;
  };
}

/** The resident memory, if it can be read. That needs a file descriptor, and a busy server may have none left. */
export function residentBytes(): number | undefined {
  try {
    return process.memoryUsage.rss();
  } catch {
    return undefined;
  }
}

type Heap = ReturnType<typeof getHeapStatistics> & { readonly total_allocated_bytes?: number };

function readStats(): Omit<
  ProcessStats,
  keyof ReturnType<typeof readProc> | "gcPauses" | "gcSeconds" | "lastGcSeconds"
> {
  const { user, system } = process.cpuUsage();
  // Node 20 does not count what was allocated.
  const heap: Heap = getHeapStatistics();
  return {
    version: `node ${process.version}`,
    cpuSeconds: (user + system) / 1e6,
    residentBytes: residentBytes() ?? NaN,
    startedSeconds: Math.floor(performance.timeOrigin) / 1000,
    activeResources: process.getActiveResourcesInfo().length,
    processors: availableParallelism(),
    heapBytes: heap.total_heap_size,
    heapUsedBytes: heap.used_heap_size,
    heapLimitBytes: heap.heap_size_limit,
    externalBytes: heap.external_memory,
    allocatedBytes: heap.total_allocated_bytes ?? 0,
    loopActiveSeconds: performance.eventLoopUtilization().active / 1000,
    openFiles: () => readdirOf("/proc/self/fd"),
  };
}

type ProcFigures = Pick<
  ProcessStats,
  "virtualBytes" | "virtualLimit" | "fileLimit" | "receivedBytes" | "sentBytes" | "threads"
>;

function readProc(): ProcFigures {
  const status = read("/proc/self/status");
  const limits = read("/proc/self/limits");
  const [receivedBytes, sentBytes] = networkBytes(read("/proc/self/net/netstat"));
  const limit = (name: string): number => {
    const text = new RegExp(`^${name}\\s+(\\S+)`, "m").exec(limits)?.[1] ?? "0";
    return text === "unlimited" ? noLimit : Number(text);
  };
  return {
    virtualBytes: Number(/^VmSize:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024,
    threads: Number(/^Threads:\s+(\d+)/m.exec(status)?.[1] ?? 1),
    virtualLimit: limit("Max address space"),
    fileLimit: limit("Max open files"),
    receivedBytes,
    sentBytes,
  };
}

/** InOctets and OutOctets of IpExt, as client_golang reads them. */
function networkBytes(netstat: string): [received: number, sent: number] {
  const [names = "", values = ""] = netstat.split("\n").filter((line) => line.startsWith("IpExt"));
  const of = (name: string): number => {
    const at = names.split(" ").indexOf(name);
    return at < 0 ? 0 : Number(values.split(" ")[at]);
  };
  return [of("InOctets"), of("OutOctets")];
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // Not Linux: the figures are zero.
    return "";
  }
}

function readdirOf(path: string): number {
  try {
    return readdirSync(path).length;
  } catch {
    return 0;
  }
}

/** Node has this from 22.19 on. */
const { threadCpuUsage } = process as { threadCpuUsage?: typeof process.cpuUsage };

/** The calling thread's CPU time, in milliseconds. */
export function threadCpuMs(): number {
  if (threadCpuUsage === undefined) return scheduledMs();
  const { user, system } = threadCpuUsage();
  return (user + system) / 1000;
}

/** How long the thread has run, and has waited for a core, in nanoseconds. */
const readSchedstat = (): string[] => read("/proc/thread-self/schedstat").split(" ");

/** The thread's CPU time from Linux. Other systems give that of the whole process. */
export function scheduledMs(): number {
  const [nanoseconds = ""] = readSchedstat();
  if (nanoseconds !== "") return Number(nanoseconds) / 1e6;
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The soft limit on open files; Infinity if it is unknown. */
export const openFilesMax = (): number => readProc().fileLimit || Infinity;

/** How long the thread has waited for a core. It is 0 where the system does not count that. */
export function threadWaitMs(): number {
  const [, nanoseconds = "0"] = readSchedstat();
  return Number(nanoseconds) / 1e6;
}
