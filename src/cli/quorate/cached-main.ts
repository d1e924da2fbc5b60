// dist/quorate.js: runs main.ts, which the build names dist/run-quorate.js. The server runs from cached
// bytecode, as it does under the name etcd.
import { type Require, runFromBytecode } from "../code-cache/index.ts";
import { launch, launchScript } from "../launch/index.ts";
import type { serve } from "./serve.ts";

const start = (load: Require): Promise<void> =>
  (load("./run-serve.js") as { serve: typeof serve }).serve(process.argv.slice(3));

const file = import.meta.filename;
if (process.argv[2] === "serve")
  launch("quorate", file, (cacheFolder) => void runFromBytecode(file, cacheFolder, start));
else launchScript("quorate", file);
