// dist/etcdutl.js: runs main.ts, which the build names dist/run-etcdutl.js.
import { launchScript } from "../launch/index.ts";

launchScript("etcdutl", import.meta.filename);
