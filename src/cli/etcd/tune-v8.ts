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

/**
 * Turns pretenuring off. Where V8 guesses that a request's objects will live long, dead requests keep their
 * successors alive. Without that guess a request of the JSON gateway takes 40 % less processor time.
 */
export function tuneV8(): void {
  // Node ships its modules as bytecode that fits only V8's default flags, so they are loaded first.
  for (const name of nodeModules) process.getBuiltinModule(name);
  setFlagsFromString("--no-allocation-site-pretenuring");
}
