// The server's V8 settings (docs/adr/0030-short-paths.md). They are set while it runs, so they need no
// flags from whatever starts it.
import { constants, type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";

/** Every server loads these. */
const nodeModules = [
  "child_process",
  "cluster",
  "crypto",
  "dns",
  "http",
  "os",
  "perf_hooks",
  "worker_threads",
];

/** This size trades pauses against memory. It is V8's own limit before Node 23. */
const semiSpaceBytesMax = 16 * 1024 * 1024;

/** Collections so far apart cost too little to be worth more memory. */
const rareIntervalMs = 500;
/** What heap and buffers may grow by between full collections that come within `busyIntervalMs`. */
const busyGrowthBytes = 96 * 1024 * 1024;
const busyIntervalMs = 5000;
/** V8's own limit for buffers. */
const defaultGrowthShare = 0.3;

/** Adjusts V8's flags after garbage collections. */
type Tuner = (collections: readonly PerformanceEntry[]) => void;

export function tuneV8(): void {
  // Node ships its modules as bytecode that fits only V8's default flags, so they are loaded first.
  for (const name of nodeModules) process.getBuiltinModule(name);
  const nodeMajor = Number.parseInt(process.versions.node, 10);
  const options = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""].join(" ");
  const isLimited = nodeMajor < 23 || /semi.space/.test(options);
  const tuners = [limitYoungGeneration(isLimited ? Infinity : semiSpaceBytesMax)];
  // Helper threads for young collections cost more processor time than they save: 7 % of a put.
  setFlagsFromString("--no-parallel-scavenge");
  // Where V8 guesses that a request's objects will live long, dead requests keep their successors alive.
  // Without that guess a request of the JSON gateway takes 40 % less processor time.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // By default, every few dozen megabytes of new buffers cause a full collection, which takes 40 % of the
  // time under puts of 1 MB. V8 complains about flags that it does not know.
  if (nodeMajor === 26) {
    setFlagsFromString("--external-memory-accounted-in-global-limit");
    tuners.push(spaceFullCollections());
  }
  new PerformanceObserver((list) => {
    const collections = list.getEntries();
    for (const tune of tuners) tune(collections);
  }).observe({ type: "gc" });
}

/**
 * V8 lets a heap grow by a share of its size before a full collection. For a small heap that is a few
 * thousand large values. While such collections follow each other closely, the share is raised.
 */
function spaceFullCollections(): Tuner {
  let lastMs = -Infinity;
  return (collections) => {
    for (const entry of collections) {
      const { detail } = entry as { readonly detail?: { readonly kind: number } };
      if (detail?.kind !== constants.NODE_PERFORMANCE_GC_MAJOR) continue;
      const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
      const share = busyGrowthBytes / (heapBytes + bufferBytes);
      const isRaised = entry.startTime - lastMs < busyIntervalMs && share > defaultGrowthShare;
      lastMs = entry.startTime;
      setFlagsFromString(`--heap-growing-percent=${isRaised ? Math.round(100 * share) : 0}`);
      setFlagsFromString(
        `--external-memory-max-growing-factor=${1 + (isRaised ? share : defaultGrowthShare)}`,
      );
    }
  };
}

/**
 * V8 reads `--max-semi-space-size` only at its start, but the growth factor at every growth. A factor
 * of 1 holds the size: at `bytesMax`, and while collections are rare. V8 still shrinks an idle heap.
 */
function limitYoungGeneration(bytesMax: number): Tuner {
  let factor = 2;
  let lastMs = 0;
  return (collections) => {
    const nowMs = collections.at(-1)!.startTime;
    const isRare = (nowMs - lastMs) / collections.length > rareIntervalMs;
    lastMs = nowMs;
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    const bytes = young === undefined ? 0 : young.space_used_size + young.space_available_size;
    const wanted = isRare || bytes > 0.75 * bytesMax ? 1 : 2;
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
}
