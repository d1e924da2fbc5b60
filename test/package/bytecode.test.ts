import assert from "node:assert/strict";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { untilTrue } from "../until.ts";
import { newFolder } from "./packed.ts";

const built = (name: string): string => join(projectRoot, "dist", name);
const commands = {
  etcd: { script: "run-etcd", wrapper: [process.execPath], program: built("etcd.js") },
  "quorate serve": {
    script: "run-serve",
    wrapper: [process.execPath, built("quorate.js")],
    program: "serve",
  },
};

for (const [command, { script, ...how }] of Object.entries(commands)) {
  test(`${command} starts from a few dozen scripts, and stores their bytecode`, async (context) => {
    const cache = newFolder();
    context.after(() => rmSync(cache, { recursive: true }));
    await using _server = await ServerProcess.start({
      kind: "quorate",
      ...how,
      flags: ["--quorate-console=off"],
      environment: { NODE_COMPILE_CACHE: cache },
    });
    // The first script is stored last.
    await untilTrue(script, () => readdirSync(cache).some((name) => name.startsWith(script)));
    const { length } = readdirSync(cache);
    assert.ok(length > 10 && length <= 60, `${length} scripts`);
  });
}
