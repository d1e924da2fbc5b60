// The thread of prefetch.ts. It reads and drops the bytes, because only a read waits until they are loaded.
import { readSync } from "node:fs";
import { parentPort } from "node:worker_threads";
import type { Extent } from "../disk.ts";
import { linuxAddon } from "./addon.ts";
import type { PrefetchTask } from "./prefetch.ts";

const scratch = new Uint8Array(256 * 1024);

function load(descriptor: number, { position, length }: Extent): void {
  for (let at = 0; at < length; at += scratch.length) {
    const wanted = Math.min(scratch.length, length - at);
    if (readSync(descriptor, scratch, 0, wanted, position + at) < wanted) return;
  }
}

parentPort?.on("message", ({ descriptor, extents }: PrefetchTask) => {
  try {
    // Announce all ranges first, so that the disk reads them in parallel.
    for (const { position, length } of extents)
      linuxAddon()?.willNeed(descriptor, position, length);
    for (const extent of extents) load(descriptor, extent);
  } catch {
    // The read that needs these bytes reports the error.
  }
  parentPort?.postMessage(undefined);
});
