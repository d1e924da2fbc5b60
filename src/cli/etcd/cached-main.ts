// dist/etcd.js: runs run-etcd.ts from cached bytecode (docs/adr/0029). Node writes its own cache only when
// a process exits, and a server ends by a signal.
import { createRequire } from "node:module";
import { CachedModules } from "../code-cache/index.ts";
import type { runEtcd } from "./run-etcd.ts";

/** Requests are served between two scripts. A run that only prints its version has ended by then. */
const savePauseMs = 10;

async function run(): Promise<void> {
  const cacheFolder = process.env["NODE_COMPILE_CACHE"];
  const modules = cacheFolder ? new CachedModules(import.meta.dirname, cacheFolder) : undefined;
  const load = modules?.load ?? createRequire(import.meta.filename);
  await (load("./run-etcd.js") as { runEtcd: typeof runEtcd }).runEtcd(process.argv.slice(2));
  const saving = setInterval(() => {
    if (modules?.saveNext() !== true) clearInterval(saving);
  }, savePauseMs).unref();
}

void run();
