// Gauges of what a member holds: memory, files, and state for clients.
import { globSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { connect } from "../../../src/client/index.ts";
import type { ServerProcess } from "../../e2e/server-process.ts";
import { waitMsMax } from "../../wait-limit.ts";

interface Gauge {
  /** Growth below this is noise. */
  readonly noise: number;
  /** Whether it must be zero once all clients have gone. */
  readonly goesWithClients: boolean;
}

const mib = 1024 * 1024;

export const gauges: Readonly<Record<string, Gauge>> = {
  "resident memory": { noise: 32 * mib, goesWithClients: false },
  "open files": { noise: 32, goesWithClients: false },
  "bytes on disk": { noise: 80 * mib, goesWithClients: false },
  leases: { noise: 128, goesWithClients: true },
  watchers: { noise: 32, goesWithClients: true },
  "watch streams": { noise: 16, goesWithClients: true },
  "proposals that wait": { noise: 64, goesWithClients: true },
};

const families: Readonly<Record<string, string>> = {
  watchers: "etcd_debugging_mvcc_watcher_total",
  "watch streams": "etcd_debugging_mvcc_watch_stream_total",
  "proposals that wait": "etcd_server_proposals_pending",
};

/** The value of each gauge. */
export async function read(member: ServerProcess): Promise<Readonly<Record<string, number>>> {
  const url = `http://${member.endpoint}/metrics`;
  const text = await (await fetch(url, { signal: AbortSignal.timeout(waitMsMax) })).text();
  const entries = Object.entries(families).map(([name, family]) => [
    name,
    Number(new RegExp(`^${family} (.*)$`, "m").exec(text)?.[1] ?? Number.NaN),
  ]);
  await using etcd = connect(member.endpoint);
  return {
    leases: (await etcd.leases.ids()).length,
    "resident memory": member.usage().residentBytes,
    "open files": readdirSync(`/proc/${member.pid}/fd`).length,
    "bytes on disk": bytesBelow(member.dataDirectory),
    ...Object.fromEntries(entries),
  };
}

function bytesBelow(directory: string): number {
  let bytes = 0;
  for (const file of globSync("**", { cwd: directory })) {
    // Old segments and snapshots go at any moment.
    const found = statSync(join(directory, file), { throwIfNoEntry: false });
    if (found?.isFile() === true) bytes += found.blocks * 512;
  }
  return bytes;
}
