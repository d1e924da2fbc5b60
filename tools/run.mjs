// node tools/run.mjs FILE [ARGS…]: runs a TypeScript file of this project on the pinned Node.
import { spawn, spawnSync } from "node:child_process";
import { constants } from "node:os";
import { isInstalled, root, runtime, spareRuntime } from "./runtime.mjs";

// A pull may have changed the dependencies.
if (!isInstalled("packages", ["package-lock.json"])) {
  spawnSync(process.execPath, [`${root}tools/setup.mjs`], { stdio: ["ignore", 2, 2] });
}

// What is built runs on every supported Node.
const isBuilt = process.argv[2]?.startsWith("dist/") === true;
const node = runtime() ?? (isBuilt ? process.execPath : spareRuntime());
if (node === undefined) {
  console.error(
    "could not start a version of Node that runs TypeScript: install Node 24.12 or newer",
  );
  process.exit(1);
}
const child = spawn(node, process.argv.slice(2), { stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
