// Sets the server's V8 flags at run time. On the command line they would slow down the start, because
// Node ships its modules as bytecode that V8 accepts only with its default flags.
import { setFlagsFromString } from "node:v8";
import type { Worker } from "node:worker_threads";
import { usesNodeInternals } from "./switch.ts";

/**
 * Every server needs these modules, so they are loaded before the flags change, while V8 still accepts their
 * bytecode. "fs/promises" is left out, because it also loads readline. The server imports `promises` from "fs"
 * instead, which the bundle reads only on first use.
 */
const nodeModules = [
  "child_process",
  "cluster",
  "crypto",
  "dns",
  "http",
  "os",
  "perf_hooks",
  "stream/promises",
  "timers/promises",
  "tty",
  "worker_threads",
];

/** Call it before the server starts. Node warns against changing flags in a running VM. */
export function setV8Flags(): void {
  if (!usesNodeInternals()) return;
  for (const name of nodeModules) process.getBuiltinModule(name);
  // Helper threads for young collections cost more processor time than they save: 7 % of a put.
  setFlagsFromString("--no-parallel-scavenge");
  // If V8 allocates a request's objects in the old generation, finished requests keep later ones alive.
  // Without this pretenuring, a request of the JSON gateway takes 40 % less processor time.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // A full collection between two requests frees the hidden classes of their objects, and with them the
  // optimized code of the whole write path. At an ordinary load it would be compiled again and again.
  setFlagsFromString("--retain-maps-for-n-gc=1000");
  // At 100 writes a second, V8 would take many minutes to optimize a write's path. Lowering the threshold
  // to a third saves 12 % during that time. Node 20 lacks this flag.
  if (!process.versions.node.startsWith("20.")) {
    setFlagsFromString("--invocation-count-for-turbofan=1000");
  }
  // By default, every few dozen megabytes of new buffers cause a full collection, which takes 40 % of the
  // time under puts of 1 MB. V8 complains about flags that it does not know.
  if (process.versions.node.startsWith("26.")) {
    setFlagsFromString("--external-memory-accounted-in-global-limit");
  }
}

/**
 * Sets by how much the heap may grow between two full collections. With 0, V8 decides. V8 reads this number again
 * after each collection, so it can change at run time. While it is not 0, V8 rejects our cached bytecode.
 */
export function setHeapGrowth(percent: number): void {
  if (usesNodeInternals()) setFlagsFromString(`--heap-growing-percent=${percent}`);
}

/**
 * Starts a worker whose young generation stays small. The launcher's `--max-semi-space-size` applies to every
 * thread and overrides `resourceLimits`, but a heap reads it only when it is created.
 */
export function withSmallYoungGeneration(start: () => Worker): Worker {
  if (!usesNodeInternals()) return start();
  setFlagsFromString("--max-semi-space-size=2");
  return start().once("online", () => setFlagsFromString("--max-semi-space-size=16"));
}
