// dist/quorate.js: runs main.ts, which the build names dist/run-quorate.js.
import { launchScript } from "../launch/index.ts";

launchScript("quorate", import.meta.filename);
