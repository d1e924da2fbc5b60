// A snapshot's way from the member into the scratch folder. A slow store then keeps no transaction open in
// the member, and an upload can be resumed.
import { createHash } from "node:crypto";
import { humanSize } from "../../base/index.ts";
import { scheduledCompaction } from "../../core/mvcc/index.ts";
import { type Disk, type DiskFile, existsOn } from "../../io/host/index.ts";
import { newestRevision, openBackend, settled } from "../../offline/index.ts";
import { type AuthImage, readAuth } from "../archive/auth-image.ts";
import type { Point } from "../archive/names.ts";
import { sleep } from "../waiting.ts";
import type { Context } from "./context.ts";

/** The scratch folder may share its disk with a member, whose log needs room to grow. */
const spareBytes = 256 << 20;
/** Small syncs do not hold up the syncs of that log. */
const syncedBytes = 4 << 20;

export interface Downloaded extends Point {
  readonly bytes: number;
  readonly auth: AuthImage;
}

/** Writes the database, durably and without etcd's trailing checksum, which is verified. */
export async function download(context: Context, path: string): Promise<Downloaded> {
  const { disk } = context.host;
  const file = disk.open(path, { create: true, truncate: true });
  try {
    const received = await receive(context, file).finally(() => file.close());
    const newest = await newestRevision(disk, path);
    const backend = await openBackend({ disk, path, readOnly: true });
    try {
      // An empty store is at revision 1, and a compaction may have removed the last record.
      const revision = Math.max(1, newest, scheduledCompaction(backend));
      return { ...received, revision, auth: readAuth(backend) };
    } finally {
      backend.close();
    }
  } catch (error) {
    await discard(disk, path);
    throw error;
  }
}

/** Removes a large file without holding up the thread. */
export async function discard(disk: Disk, path: string): Promise<void> {
  if (!existsOn(disk, path)) return;
  const file = disk.open(path);
  await settled((done) => file.truncateInBackground(0, done)).finally(() => file.close());
  disk.unlink(path);
}

/** Lets the member's clients go first. */
export async function yieldToClients({ host, pauseMs }: Context): Promise<void> {
  const ms = pauseMs?.() ?? 0;
  if (ms > 0) await sleep(host.clock, ms);
}

async function receive(
  context: Context,
  file: DiskFile,
): Promise<{ bytes: number; timeMs: number }> {
  const { source, host, scratch } = context;
  const hash = createHash("sha256");
  let [bytes, total, synced, timeMs] = [0, Infinity, 0, 0];
  for await (const { blob, remainingBytes } of source.snapshot()) {
    if (bytes === total) {
      if (blob.length === 0) continue;
      if (!hash.digest().equals(blob)) break;
      await settled((done) => file.sync(done));
      return { bytes, timeMs };
    }
    if (bytes === 0) {
      [total, timeMs] = [blob.length + remainingBytes, host.clock.wallMs()];
      if (host.disk.freeBytes(scratch.folder) < total + spareBytes) {
        throw new Error(
          `a snapshot needs ${humanSize(total + spareBytes)} of free space in ${scratch.folder}`,
        );
      }
    }
    hash.update(blob);
    file.write(blob, bytes);
    bytes += blob.length;
    await yieldToClients(context);
    if (bytes - synced < syncedBytes) continue;
    await settled((done) => file.sync(done));
    synced = bytes;
  }
  throw new Error(`the snapshot from ${source.endpoint} does not match its checksum`);
}
