// dist/etcd.js: runs run-etcd.ts from cached bytecode (docs/adr/0029). Node writes its own cache only when
// a process exits, and a server ends by a signal.
import { createRequire } from "node:module";
import { nodeClock } from "../../io/host/node/index.ts";
import { setV8Flags } from "../../io/node-internals/index.ts";
import { CachedModules } from "../code-cache/index.ts";
import { launch } from "../launch/index.ts";
import type { runEtcd } from "./run-etcd.ts";

/**
 * The server can serve requests in this pause between saving two scripts. `--version` exits before the
 * first.
 */
const savePauseMs = 10;

async function run(cacheFolder: string | undefined): Promise<void> {
  setV8Flags();
  const modules = cacheFolder ? new CachedModules(import.meta.dirname, cacheFolder) : undefined;
  const load = modules?.load ?? createRequire(import.meta.filename);
  await (load("./run-etcd.js") as { runEtcd: typeof runEtcd }).runEtcd(process.argv.slice(2));
  const save = (): void => {
    if (modules?.saveNext() === true) nodeClock.after(savePauseMs, save);
  };
  nodeClock.after(savePauseMs, save);
}

launch("etcd", import.meta.filename, (cacheFolder) => void run(cacheFolder));
