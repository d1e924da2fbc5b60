// The CPU time of logins with a password, at the default cost of bcrypt. All servers run at the
// same time.
//
//   npm run bench -- logins [--runs=3] [--baseline=ETCD]
//
// --baseline names the bin/etcd of another build of ours. A run takes over a minute.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { etcdctl } from "../test/e2e/command.ts";
import { type ServerOptions, ServerProcess } from "../test/e2e/server-process.ts";
import { cpuMsOf } from "./everyday/start.ts";
import { head, lines } from "./everyday/table.ts";
import { positiveInteger } from "./flags.ts";
import { machineText, minuteNow, workFolder, writeResults } from "./results.ts";
import type { Figures } from "./side-by-side.ts";

const { values: options } = parseArgs({
  options: { runs: { type: "string", default: "3" }, baseline: { type: "string" } },
});

/** Longer than Quorate remembers a password, and than it keeps a thread that it does not need. */
const quietMs = 65_000;
/** Lets the background work of a start finish. */
const settleMs = 5000;

const servers = new Map<string, ServerOptions>([
  ["etcd", { kind: "etcd" }],
  ["Quorate", { kind: "quorate" }],
]);
if (options.baseline !== undefined) {
  servers.set("baseline", { kind: "quorate", program: options.baseline });
}

async function ask({ endpoint }: ServerProcess, command: string): Promise<void> {
  const { code, stderr } = await etcdctl(endpoint, command.split(" "));
  assert.equal(code, 0, stderr);
}

async function loginCpuMs(server: ServerProcess): Promise<number> {
  const beforeMs = cpuMsOf(server.pid);
  await ask(server, "--user=root:secret get a");
  return cpuMsOf(server.pid) - beforeMs;
}

async function measure(serverOptions: ServerOptions): Promise<Figures> {
  await using server = await ServerProcess.start({ ...serverOptions, parent: workFolder() });
  await ask(server, "user add root:secret");
  await ask(server, "auth enable");
  await server.end("SIGTERM");
  await server.restart();
  await pause(settleMs);
  const startMs = cpuMsOf(server.pid);
  const firstMs = await loginCpuMs(server);
  await pause(quietMs);
  const { anonymousBytes } = server.usage();
  return {
    "the start, CPU ms": startMs,
    "the first login, CPU ms": firstMs,
    "a login after a quiet minute, CPU ms": await loginCpuMs(server),
    "anonymous MiB after that minute": anonymousBytes / 2 ** 20,
  };
}

const runs = new Map([...servers.keys()].map((name): [string, Figures[]] => [name, []]));
for (let run = 0; run < positiveInteger("runs", options.runs); run++) {
  await Promise.all(
    [...servers].map(async ([name, server]) => runs.get(name)!.push(await measure(server))),
  );
}
const date = minuteNow();
const text = [
  `# Bench logins, ${date}\n\n${machineText()}\n`,
  ...head([...servers.keys()]),
  ...lines("a restarted member with auth", runs),
].join("\n");
console.log(text);
writeResults(`${date}-logins`, text);
