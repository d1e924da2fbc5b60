import { dirname, join } from "node:path";
import { cacheFolder } from "./cache-folder.ts";
import { disableDebuggerSignal } from "./debugger.ts";
import { exitOnSignalsAsProcessOne } from "./process-one.ts";

/** Mirrors `engines` in package.json. */
export function isSupportedNode(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major === 20 ? minor >= 19 : major > 22 || (major === 22 && minor >= 12);
}

/** Calls `run` with the folder for compiled code, unless Node is too old. `file` is the script in dist/. */
export function launch(program: string, file: string, run: (cache?: string) => void): void {
  if (!isSupportedNode(process.versions.node)) {
    const found = `this machine has ${process.version}`;
    process.stderr.write(`${program}: needs Node 20.19, 22.12 or newer; ${found}\n`);
    process.exitCode = 1;
    return;
  }
  exitOnSignalsAsProcessOne();
  disableDebuggerSignal();
  run(cacheFolder(dirname(dirname(file)), process.env));
}

/** Runs dist/run-PROGRAM.js with Node's own compile cache, which Node 20 lacks. */
export function launchScript(program: string, file: string): void {
  launch(program, file, (cache) => {
    const loader = process.getBuiltinModule("node:module");
    const { enableCompileCache } = loader as { enableCompileCache?: (folder: string) => void };
    if (cache !== undefined) enableCompileCache?.(cache);
    loader.createRequire(file)(join(dirname(file), `run-${program}.js`));
  });
}
