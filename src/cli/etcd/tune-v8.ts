import { setFlagsFromString } from "node:v8";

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

export function tuneV8(): void {
  // Node ships its modules as bytecode that fits only V8's default flags, so they are loaded first.
  for (const name of nodeModules) process.getBuiltinModule(name);
  // Where V8 guesses that a request's objects will live long, dead requests keep their successors alive.
  // Without that guess a request of the JSON gateway takes 40 % less processor time.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // By default, every few dozen megabytes of new buffers cause a full collection, which takes 40 % of the
  // time under puts of 1 MB. V8 complains about flags that it does not know.
  if (process.versions.node.startsWith("26."))
    setFlagsFromString("--external-memory-accounted-in-global-limit");
}
