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
  // Without this, code that Maglev compiles while Turbofan is paused would never reach Turbofan.
  if (canPauseTurbofan()) setFlagsFromString("--force-emit-interrupt-budget-checks");
}

const changedFlagsKey = Symbol.for("quorate.changedV8Flags");

/**
 * Maps the initial setting of each flag that has changed since `setV8Flags` to its current one. The
 * map is global, because the launcher's bundle and the server's each have a copy of this module.
 */
function changedFlags(): Map<string, string> {
  const holder = globalThis as { [changedFlagsKey]?: Map<string, string> };
  return (holder[changedFlagsKey] ??= new Map());
}

function changeFlag({ initial, current }: { initial: string; current: string }): void {
  if (!usesNodeInternals() || current === (changedFlags().get(initial) ?? initial)) return;
  changedFlags().set(initial, current);
  setFlagsFromString(current);
}

/** V8 accepts bytecode only under the flags that it was stored with, so load and store it in here. */
export function withStartFlags<Result>(use: () => Result): Result {
  for (const initial of changedFlags().keys()) setFlagsFromString(initial);
  try {
    return use();
  } finally {
    for (const current of changedFlags().values()) setFlagsFromString(current);
  }
}

/** Makes `compile` compile all functions of a script, instead of each at its first call. */
export function compileEagerly<Result>(compile: () => Result): Result {
  if (!usesNodeInternals()) return compile();
  // V8's own cache would return an earlier, lazy compilation of the same source.
  setFlagsFromString("--no-lazy --no-compilation-cache");
  try {
    return compile();
  } finally {
    setFlagsFromString("--lazy --compilation-cache");
  }
}

/** Maglev must optimize meanwhile, and the user must not have chosen the compilers. */
export function canPauseTurbofan(): boolean {
  const { config, env, execArgv, versions } = process;
  const hasMaglev = (config.variables as Record<string, unknown>)["v8_enable_maglev"] === 1;
  const options = [...execArgv, env["NODE_OPTIONS"]].join(" ");
  const isChosen = /turbofan|maglev|jitless|[-_]opt\b/.test(options);
  return usesNodeInternals() && Number.parseInt(versions.node, 10) >= 24 && hasMaglev && !isChosen;
}

/** V8 reads this flag whenever a function has become hot. Code that is optimized already stays. */
export function pauseTurbofan(isPaused: boolean): void {
  changeFlag({ initial: "--turbofan", current: isPaused ? "--no-turbofan" : "--turbofan" });
}

/**
 * Sets by how much the heap may grow between two full collections. With 0, V8 decides. V8 reads this number again
 * after each collection, so it can change at run time.
 */
export function setHeapGrowth(percent: number): void {
  changeFlag({ initial: "--heap-growing-percent=0", current: `--heap-growing-percent=${percent}` });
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
