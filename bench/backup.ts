// npm run bench -- backup: what the backup duty costs writers, what a total loss costs, and a restore's time.
//   npm run bench -- backup [--megabytes 1024] [--changes 1000000] [--seconds 8] [--rate 1000]
// The backup is encrypted, and its folder is on the member's disk. Writes bench/results/<date>-backup.md.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { humanSize } from "../src/base/index.ts";
import { clientOf, metricAt, quorate, rarely } from "../test/backup/site.ts";
import { run } from "../test/e2e/command.ts";
import { databaseOf } from "../test/e2e/directory.ts";
import { ServerProcess } from "../test/e2e/server-process.ts";
import { peer } from "../test/peers/peers.ts";
import { untilTrue } from "../test/until.ts";
import { load } from "./load/benchmark.ts";
import { machineText, minuteNow, workFolder, writeResults } from "./results.ts";

const { values: options } = parseArgs({
  options: {
    megabytes: { type: "string", default: "1024" },
    changes: { type: "string", default: "1000000" },
    seconds: { type: "string", default: "8" },
    rate: { type: "string", default: "1000" },
  },
});
const valueBytes = 1024;
/** Three such values fit into a page. */
const keysPerMegabyte = 3 * 256;
const work = mkdtempSync(`${workFolder()}/backup-`);
const place = [
  `dir=${work}/store`,
  `encryption-key-file=${work}/key`,
  `scratch-dir=${work}/scratch`,
];
const duty = [...place, `snapshot-schedule-cron=${rarely}`].map(
  (flag) => `--quorate-backup-${flag}`,
);
const rows: string[] = [];

function note(what: string, figure: string): void {
  rows.push(`| ${what} | ${figure} |`);
  console.log(`${what}: ${figure}`);
}

async function succeed(file: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(file, args, { waitMillisecondsMax: 600_000 });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

const preload = ({ endpoint }: ServerProcess, count: number, bytes: number): Promise<string> =>
  succeed(peer("preload"), [
    `-endpoint=${endpoint}`,
    `-count=${count}`,
    `-value-size=${bytes}`,
    `-prefix=${bytes}/`,
  ]);

async function puts(server: ServerProcess, seconds = Number(options.seconds)): Promise<string> {
  const before = server.usage().cpuMilliseconds;
  const pace = [`--rate=${options.rate}`, `--total=${seconds * Number(options.rate)}`];
  const report = await load(server.endpoint, [
    "--clients=16",
    "put",
    "--val-size=256",
    "--key-space-size=10000",
    ...pace,
  ]);
  const percent = (server.usage().cpuMilliseconds - before) / report.seconds / 10;
  return `p99 ${report.p99Milliseconds.toFixed(2)} ms, ${percent.toFixed(1)} % of a core`;
}

/** A fresh process is slower than a warm one, so each phase is compared with one of the same age. */
async function measureWrites(server: ServerProcess): Promise<void> {
  const isStored = (): boolean => server.log.includes("backup stored a snapshot");
  await server.end("SIGTERM");
  await server.restart();
  note("puts after a start, no backup", await puts(server));
  note("puts, no backup", await puts(server));
  await server.end("SIGTERM");
  await server.restart(...duty);
  const during = await puts(server);
  note(`puts after a start, ${isStored() ? "partly " : ""}during the snapshot`, during);
  await untilTrue("the snapshot is stored", isStored);
  note("puts, changes are backed up", await puts(server));
}

/** Writes for some seconds. Returns the greatest age of a write that was acknowledged and not yet stored. */
async function longestLagMs(server: ServerProcess): Promise<number> {
  await using etcd = clientOf(server);
  const stored = (): Promise<number> => metricAt(server.endpoint, "revision");
  let longest = 0;
  for (let round = 0; round < 6; round++) {
    const [{ revision }, startMs] = [await etcd.put("lag", ""), performance.now()];
    await untilTrue("the write is stored", async () => (await stored()) >= revision);
    // The first round waits for the backlog of the bulk load.
    if (round > 0) longest = Math.max(longest, performance.now() - startMs);
  }
  return longest;
}

try {
  writeFileSync(`${work}/key`, randomBytes(32).toString("hex"));
  await using server = await ServerProcess.start({
    kind: "quorate",
    parent: work,
    flags: [`--quota-backend-bytes=${2 ** 33}`],
  });
  await preload(server, Number(options.megabytes) * keysPerMegabyte, valueBytes);
  await measureWrites(server);
  const size = humanSize(statSync(databaseOf(server.dataDirectory)).size);
  await preload(server, Number(options.changes), 256);
  note("longest time until a write is stored", `${Math.round(await longestLagMs(server))} ms`);
  await server.dispose();
  const startMs = performance.now();
  await succeed(quorate, [
    "restore",
    ...place.map((flag) => `--${flag}`),
    `--data-dir=${work}/restored`,
  ]);
  note(
    `restore of ${size} and ${options.changes} changes`,
    `${((performance.now() - startMs) / 1000).toFixed(1)} s`,
  );
  const head = `${machineText()} ${options.rate} puts a second.\n\n| what | figure |\n| --- | --- |`;
  writeResults(`${minuteNow()}-backup`, [head, ...rows].join("\n"));
} finally {
  rmSync(work, { recursive: true, force: true });
}
