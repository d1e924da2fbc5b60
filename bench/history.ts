// `quorate history` of a key with many versions, and `quorate space recover` on three full members.
//   npm run bench -- history [--versions 10000] [--megabytes 1024] [--live 0.1] [--kind quorate|etcd]
// --live is the share of the quota that live keys take.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect, type Etcd } from "../src/client/index.ts";
import { run } from "../test/e2e/command.ts";
import { ServerProcess } from "../test/e2e/server-process.ts";
import { TestCluster } from "../test/e2e/test-cluster.ts";
import { projectRoot } from "../test/project-root.ts";
import { median } from "./report.ts";

const { values } = parseArgs({
  options: {
    versions: { type: "string", default: "10000" },
    megabytes: { type: "string", default: "1024" },
    live: { type: "string", default: "0.1" },
    kind: { type: "string", default: "quorate" },
  },
});
const kind = values.kind === "etcd" ? "etcd" : "quorate";
const timeoutMs = 120_000;

async function quorate(endpoints: string, ...argv: string[]): Promise<string> {
  const done = await run(join(projectRoot, "bin/quorate"), [...argv, "--endpoints", endpoints], {
    waitMillisecondsMax: timeoutMs,
  });
  assert.equal(done.code, 0, done.stderr);
  return done.stdout;
}

const inParallel = (count: number, work: () => Promise<void>): Promise<unknown> =>
  Promise.all(Array.from({ length: count }, work));

async function measureHistory(versions: number): Promise<void> {
  await using server = await ServerProcess.start({ kind });
  await using etcd = connect({ endpoints: server.endpoint, timeoutMs });
  let count = 0;
  await inParallel(64, async () => {
    while (count < versions) await etcd.put("key", String(count++).padEnd(100, "."));
  });
  const times: number[] = [];
  for (let round = 0; round < 3; round++) {
    const startMs = performance.now();
    assert.equal(
      (await quorate(server.endpoint, "history", "key")).split("\n").length,
      versions + 1,
    );
    times.push(performance.now() - startMs);
  }
  console.log(
    `${kind}: history of ${versions} versions, whole command: ${median(times).toFixed(0)} ms`,
  );
}

async function fill(etcd: Etcd, liveBytes: number): Promise<void> {
  const value = new Uint8Array(32_000).fill(7);
  const keys = Math.max(1, Math.floor(liveBytes / value.length));
  let count = 0;
  await inParallel(32, async () => {
    for (;;) {
      try {
        await etcd.put(`key/${count++ % keys}`, value, { idempotent: true });
      } catch (error) {
        if (String(error).includes("space exceeded")) return;
        assert.match(String(error), /too many requests/);
        await pause(50);
      }
    }
  });
}

/** The longest wait of small serializable reads at one member. */
async function longestPauseMs(endpoint: string, signal: AbortSignal): Promise<number> {
  await using etcd = connect({ endpoints: endpoint, timeoutMs });
  await etcd.get("probe", { serializable: true });
  let longestMs = 0;
  while (!signal.aborted) {
    const startMs = performance.now();
    await etcd.get("probe", { serializable: true });
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await pause(5);
  }
  return longestMs;
}

async function measureRecovery(quotaBytes: number): Promise<void> {
  const flags = [`--quota-backend-bytes=${quotaBytes}`];
  await using cluster = await TestCluster.start([kind, kind, kind], { flags });
  await using etcd = connect({ endpoints: cluster.endpoints, timeoutMs });
  await fill(etcd, quotaBytes * Number(values.live));
  const probing = new AbortController();
  const pauses = cluster.members.map(({ endpoint }) => longestPauseMs(endpoint, probing.signal));
  const startMs = performance.now();
  console.log(await quorate(cluster.endpoints, "space", "recover").finally(() => probing.abort()));
  await etcd.put("first", "write");
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const longestMs = Math.max(...(await Promise.all(pauses))).toFixed(0);
  console.log(`${kind}: NOSPACE to the first write: ${seconds} s; longest pause: ${longestMs} ms`);
}

await measureHistory(Number(values.versions));
await measureRecovery(Number(values.megabytes) * 1024 * 1024);
