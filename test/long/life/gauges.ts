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

/** Waits tell about the machine once m0 spends this share of its time waiting for a core. */
const disturbedShare = 0.1;

/** Reads all gauges. Only the first member and the proxy run long enough to show their memory. */
export async function readGauges(
  site: Site,
  clients: Clients,
  coreWaitShare: number,
): Promise<Reading[]> {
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
    ...site.members.flatMap(({ name, dataDirectory }) => folderGauges(name, dataDirectory)),
    backupGauge(site.backups),
    ...[...clients.takeWaitsMs()].map(([name, waitsMs]) => ({
      name: `ms that a client waits who ${name}`,
      value: median(waitsMs),
      noise: 25,
      isDisturbed: coreWaitShare > disturbedShare,
    })),
  ];
}

const processGauges = (name: string, pid: number, metric: Metrics): Reading[] => [
  { name: `${name}: MiB resident`, value: usageOf(pid).residentBytes / mib, noise: 64 },
  { name: `${name}: MiB of heap`, value: metric("go_memstats_heap_alloc_bytes") / mib, noise: 8 },
  {
    name: `${name}: MiB of buffers`,
    value: metric("go_memstats_other_sys_bytes") / mib,
    noise: 20,
  },
  { name: `${name}: descriptors`, value: readdirSync(`/proc/${pid}/fd`).length, noise: 16 },
];

/**
 * After a change of leader, retention spares the old writer's backups for an hour. So the store grows
 * throughout a run, and only its files for each minute can be judged.
 */
function backupGauge(store: string): Reading {
  const timeline = join(store, readdirSync(store).sort().at(-1)!);
  const timesMs = readdirSync(timeline, { recursive: true, encoding: "utf8" }).flatMap(
    (file) => statSync(join(timeline, file), { throwIfNoEntry: false })?.mtimeMs ?? [],
  );
  const minutes = new Set(timesMs.map((timeMs) => Math.floor(timeMs / 60_000)));
  return { name: "backups: files a minute", value: timesMs.length / minutes.size, noise: 40 };
}

function folderGauges(name: string, folder: string): Reading[] {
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
    { name: `${name}: files`, value: files, noise: 4 },
    { name: `${name}: MiB on disk`, value: bytes / mib, noise: 24 },
  ];
}
