// Gauges of what must not grow: memory, files, descriptors, state for clients, and waits.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { median } from "../../../bench/report.ts";
import { type ServerProcess, usageOf } from "../../e2e/server-process.ts";
import type { Clients } from "./clients.ts";
import type { Reading } from "./growth.ts";
import { type Metrics, metricsOf, type Site, starvedShare } from "./site.ts";

const mib = 1024 * 1024;

/** What a member holds only while it has clients. */
export const heldForClients = {
  watchers: { family: "etcd_debugging_mvcc_watcher_total", noise: 16 },
  "watch streams": { family: "etcd_debugging_mvcc_watch_stream_total", noise: 16 },
  "proposals that wait": { family: "etcd_server_proposals_pending", noise: 16 },
  "bytes of calls": { family: "quorate_request_memory_bytes", noise: mib },
} as const;

/**
 * In an hour on a busy machine, m0's memory rose by 62, 6 and 2 MiB, and the proxy's by 0, 1 and 0. m0's
 * descriptors vary by 16 with the console's connections. The proxy's do not vary.
 */
const processNoise = {
  m0: { "MiB resident": 96, "MiB of heap": 8, "MiB of buffers": 16, descriptors: 24 },
  proxy: { "MiB resident": 16, "MiB of heap": 4, "MiB of buffers": 4, descriptors: 4 },
} as const;

/** Reads all gauges. Only the first member and the proxy run long enough to show their memory. */
export async function readGauges(
  site: Site,
  clients: Clients,
  coreWaitShare: number,
): Promise<Reading[]> {
  const [first] = site.members as [ServerProcess];
  const metric = await metricsOf(first);
  return [
    ...processGauges("m0", first.pid, metric),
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
      isDisturbed: coreWaitShare > starvedShare,
    })),
  ];
}

function processGauges(name: keyof typeof processNoise, pid: number, metric: Metrics): Reading[] {
  const values = {
    "MiB resident": usageOf(pid).residentBytes / mib,
    "MiB of heap": metric("go_memstats_heap_alloc_bytes") / mib,
    "MiB of buffers": metric("go_memstats_other_sys_bytes") / mib,
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
  };
  return Object.entries(processNoise[name]).map(([gauge, noise]) => ({
    name: `${name}: ${gauge}`,
    value: values[gauge as keyof typeof values],
    noise,
  }));
}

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
    // The database gains about 2 MiB a minute between two compactions.
    { name: `${name}: MiB on disk`, value: bytes / mib, noise: 24 },
  ];
}
