// node tools/run.mjs FILE [ARGS…]: runs a TypeScript file of this project on the pinned Node.
import { spawn, spawnSync } from "node:child_process";
import { isInstalled, root, runtime } from "./runtime.mjs";

// A pull may have changed the dependencies.
if (!isInstalled("packages", ["package-lock.json"])) {
  spawnSync(process.execPath, [`${root}tools/setup.mjs`], { stdio: ["ignore", 2, 2] });
}

const node = runtime();
if (node === undefined) {
  console.error(
    "no Node that runs TypeScript is installed here: run `npm test` or `npm start` once",
  );
  process.exit(1);
}
const child = spawn(node, process.argv.slice(2), { stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => process.exit(code ?? (signal === null ? 1 : 128)));
