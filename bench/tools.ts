// npm run bench -- tools [--megabytes 1000] [--runs 15]
// The built package's programs beside Go's: a get, the server's start, and saving and restoring a snapshot.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { UserProject } from "../test/client/user-project.ts";
import { type Kind, ServerProcess } from "../test/e2e/server-process.ts";
import { peer } from "../test/peers/peers.ts";
import { preload } from "./load/benchmark-rows.ts";
import { median } from "./report.ts";
import { machineText, workFolder } from "./results.ts";

const { values: options } = parseArgs({
  options: {
    megabytes: { type: "string", default: "1000" },
    runs: { type: "string", default: "15" },
  },
});
const runs = Number(options.runs);

using project = new UserProject();
process.env["QUORATE_SERVER"] = project.program("etcd");
const programOf = (kind: Kind, name: string): string =>
  kind === "etcd" ? peer(name) : project.program(name);

/** Processor time of the children that have ended. Linux counts it in steps of 10 ms. */
function childrenCpuMs(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)!.split(" ");
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

/** Prints the median wall time and the mean processor time. Repeated commands get a warm-up run. */
function timeCommand(
  name: string,
  count: number,
  [program = "", ...args]: readonly string[],
): void {
  const once = (): number => {
    const startMs = performance.now();
    execFileSync(program, args, { stdio: "pipe" });
    return performance.now() - startMs;
  };
  if (count > 1) once();
  const before = childrenCpuMs();
  const wallMs = median(Array.from({ length: count }, once));
  console.log(
    `| ${name} | ${wallMs.toFixed(0)} | ${((childrenCpuMs() - before) / count).toFixed(0)} |`,
  );
}

async function timeStartAndGet(name: string, kind: Kind): Promise<void> {
  const [wall, cpu]: [number[], number[]] = [[], []];
  for (let left = Math.ceil(runs / 3); left > 0; left--) {
    const startMs = performance.now();
    await using started = await ServerProcess.start({ kind });
    wall.push(performance.now() - startMs);
    cpu.push(started.usage().cpuMilliseconds);
    // The first start stores its bytecode once it is ready.
    if (wall.length === 1) await pause(1500);
  }
  console.log(`| etcd to ready, first start, ${name} | ${wall[0]!.toFixed(0)} | ${cpu[0]} |`);
  console.log(`| etcd to ready, ${name} | ${median(wall).toFixed(0)} | ${median(cpu)} |`);
  timeCommand(`etcdctl get, ${name}`, runs, [programOf(kind, "etcdctl"), endpoints, "get", "a"]);
}

function timeSnapshot(kind: Kind): void {
  const folder = mkdtempSync(join(workFolder(), "tools-"));
  const file = join(folder, "snapshot.db");
  try {
    timeCommand(`snapshot save, ${kind}`, 1, [
      programOf(kind, "etcdctl"),
      endpoints,
      "snapshot",
      "save",
      file,
    ]);
    const name = `snapshot restore of ${Math.round(statSync(file).size / 1e6)} MB, ${kind}`;
    timeCommand(name, 1, [
      programOf(kind, "etcdutl"),
      "snapshot",
      "restore",
      file,
      `--data-dir=${folder}/data`,
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// Both kinds of tools talk to this one server.
const flags = ["--quota-backend-bytes=8000000000", "--unsafe-no-fsync"];
await using server = await ServerProcess.start({ kind: "etcd", parent: workFolder(), flags });
const endpoints = `--endpoints=${server.endpoint}`;
execFileSync(peer("etcdctl"), [endpoints, "put", "a", "1"]);
project.write("empty.js", "");

console.log(`${machineText()}\n\n| | wall, ms | processor, ms |\n| --- | --- | --- |`);
await timeStartAndGet("Go", "etcd");
const { PATH = "" } = process.env;
for (const path of [PATH, `${dirname(process.execPath)}:${PATH}`]) {
  process.env["PATH"] = path;
  const node = `Node ${execFileSync("node", ["--version"], { encoding: "utf8" }).trim()}`;
  await timeStartAndGet(node, "quorate");
  const empty = ["env", "-u", "NODE_EXTRA_CA_CERTS", "node", join(project.folder, "empty.js")];
  timeCommand(`${node} alone`, runs, empty);
}
await preload(server, { count: Number(options.megabytes) * 122, keyBytes: 32, valueBytes: 8000 });
timeSnapshot("etcd");
timeSnapshot("quorate");
const size = execFileSync("du", ["-sb", "--exclude=.cache", project.folder], { encoding: "utf8" });
console.log(`\nbin/ and dist/ take ${(Number.parseInt(size, 10) / 1e6).toFixed(1)} MB.`);
