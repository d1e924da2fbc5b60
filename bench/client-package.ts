// Part of client.ts: what a user of the built package sees in new processes, on the machine's own Node.
import { UserProject } from "../test/client/user-project.ts";
import { run } from "../test/e2e/command.ts";
import { median } from "./report.ts";

const processes = 5;

const startScript = `
  const samples = [];
  async function timed(name, work) {
    const startMs = performance.now();
    const result = await work();
    samples.push([name, performance.now() - startMs]);
    return result;
  }
  const { connect } = await timed("import of the client", () => import("quorate/client"));
  const { startTestEtcd } = await timed("import of testing", () => import("quorate/testing"));
  for (const which of ["first", "later", "later", "later"]) {
    const server = await timed(which + " startTestEtcd()", () => startTestEtcd());
    const etcd = connect(server.endpoint);
    for (let key = 0; key < 20; key++) await etcd.put("key" + key, "value");
    await timed("reset() of 20 keys", () => server.reset());
    etcd.close();
    await server.close();
  }
  console.log(JSON.stringify(samples));`;

/** Fails if another file reaches this server, or takes its port during a restart. */
const testFile = `
  import assert from "node:assert/strict";
  import { connect } from "quorate/client";
  import { startTestEtcd } from "quorate/testing";
  const server = await startTestEtcd();
  const etcd = connect({ endpoints: server.endpoints, timeoutMs: 300_000 });
  await etcd.put(import.meta.url, "", { idempotent: true });
  await server.restart();
  const pairs = await etcd.list({ prefix: "file:" }).all();
  assert.deepEqual(pairs.map(({ key }) => key), [import.meta.url]);
  etcd.close();
  await server.close();`;

export async function printPackageFigures(fileCount: number): Promise<void> {
  using project = new UserProject();
  const options = { directory: project.folder, waitMillisecondsMax: 600_000 };
  project.write("start.mjs", startScript);
  const samples: [name: string, ms: number][] = [];
  for (let left = processes; left > 0; left--) {
    const { code, stdout, stderr } = await run("node", ["start.mjs"], options);
    if (code !== 0) throw new Error(stderr);
    samples.push(...(JSON.parse(stdout) as typeof samples));
  }
  for (const [name, times] of Map.groupBy(samples, ([what]) => what)) {
    console.log(`${name}\t${median(times.map(([, ms]) => ms)).toFixed(1)} ms`);
  }
  for (let at = 0; at < fileCount; at++) project.write(`${at}.test.mjs`, testFile);
  const { code, stdout } = await run(
    "node",
    ["--test", `--test-concurrency=${fileCount}`],
    options,
  );
  console.log(`parallel test files\t${/ pass (\d+)/.exec(stdout)?.[1]} of ${fileCount} passed`);
  if (code !== 0) throw new Error(stdout);
}
