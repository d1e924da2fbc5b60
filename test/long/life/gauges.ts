// Gauges of what must not grow: memory, files, descriptors, state for clients, and waits.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { median } from "../../../bench/report.ts";
import { type ServerProcess, usageOf } from "../../e2e/server-process.ts";
import type { Clients } from "./clients.ts";
import type { Reading } from "./growth.ts";
import { type Metrics, metricsOf, type Site } from "./site.ts";

const mib = 1024 * 1024;

/** What a member holds only while it has clients. */
export const heldForClients = {
  watchers: { family: "etcd_debugging_mvcc_watcher_total", noise: 16 },
  "watch streams": { family: "etcd_debugging_mvcc_watch_stream_total", noise: 16 },
  "proposals that wait": { family: "etcd_server_proposals_pending", noise: 16 },
  "bytes of calls": { family: "quorate_request_memory_bytes", noise: mib },
} as const;

/** Reads all gauges. Only the first member and the proxy run long enough to show their memory. */
export async function readGauges(site: Site, clients: Clients): Promise<Reading[]> {
  const [first] = site.members as [ServerProcess];
  const metric = await metricsOf(first);
  return [
    ...processGauges(first.name, first.pid, metric),
    ...processGauges("proxy", site.proxy.child.pid!, await site.proxyMetrics()),
    ...Object.entries(heldForClients).map(([name, { family, noise }]) => ({
      name: `m0: ${name}`,
      value: metric(family),
      noise,
    })),
    ...site.members.flatMap(({ name, dataDirectory }) => folderGauges(name, dataDirectory, 4)),
    // The store gets two files a second, and loses those of a minute at once.
    ...folderGauges("backups", site.backups, 240),
    ...[...clients.takeWaitsMs()].map(([name, waitsMs]) => ({
      name: `ms that a client waits who ${name}`,
      value: median(waitsMs),
      noise: 25,
    })),
  ];
}

const processGauges = (name: string, pid: number, metric: Metrics): Reading[] => [
  { name: `${name}: MiB resident`, value: usageOf(pid).residentBytes / mib, noise: 32 },
  { name: `${name}: MiB of heap`, value: metric("go_memstats_heap_alloc_bytes") / mib, noise: 12 },
  {
    name: `${name}: MiB of buffers`,
    value: metric("go_memstats_other_sys_bytes") / mib,
    noise: 12,
  },
  { name: `${name}: descriptors`, value: readdirSync(`/proc/${pid}/fd`).length, noise: 16 },
];

function folderGauges(name: string, folder: string, filesNoise: number): Reading[] {
  let [files, bytes] = [0, 0];
  try {
    for (const file of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
      const found = statSync(join(folder, file), { throwIfNoEntry: false });
      if (found?.isFile() !== true) continue;
      files++;
      // Segments of the log have a fixed size, so their number tells.
      if (!file.startsWith("member/wal/")) bytes += found.blocks * 512;
    }
  } catch (error) {
    // The operator has just wiped it.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
  return [
    { name: `${name}: files`, value: files, noise: filesNoise },
    { name: `${name}: MiB on disk`, value: bytes / mib, noise: 24 },
  ];
}
