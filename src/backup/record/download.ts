// Copies a snapshot from the member into the scratch folder before it is uploaded. With a local
// copy, slow backup storage does not keep a transaction open in the member, and an interrupted
// upload can be resumed.
import { createHash } from "node:crypto";
import { humanSize } from "../../base/index.ts";
import { scheduledCompaction } from "../../core/mvcc/index.ts";
import { type DiskFile, existsOn, settled } from "../../io/host/index.ts";
import { newestRevision, openBackend } from "../../offline/index.ts";
import { type AuthImage, readAuth } from "../archive/auth-image.ts";
import type { Point } from "../archive/names.ts";
import { sleep } from "../waiting.ts";
import type { Context, LocalMember } from "./context.ts";

/** Free space that must remain. The scratch folder may share a disk with a member's growing WAL. */
const spareBytes = 256 << 20;
/** The copy is synced in steps of this size, because a large sync would delay those of the WAL. */
const syncedBytes = 2 << 20;
/** A file is truncated in steps of this size, because the WAL waits while a disk discards blocks. */
const freedBytes = 16 << 20;
/** Bulk work pauses once for every this many bytes. */
const pausedBytes = 128 * 1024;
const pieceBytes = 256 * 1024;

export interface Downloaded extends Point {
  readonly bytes: number;
  readonly auth: AuthImage;
}

/**
 * Downloads the database to `path` and syncs it. etcd's trailing checksum is verified, but not
 * written.
 */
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
    await discard(context, path);
    throw error;
  }
}

/** Removes a large file in steps, without blocking the thread. */
export async function discard(context: Context, path: string): Promise<void> {
  const { disk } = context.host;
  if (!existsOn(disk, path)) return;
  const file = disk.open(path);
  try {
    for (let size = file.size(); size > 0; size -= freedBytes) {
      await settled((done) => file.truncateInBackground(Math.max(0, size - freedBytes), done));
      await yieldToClients(context, syncedBytes);
    }
  } finally {
    file.close();
  }
  disk.unlink(path);
}

/** Pauses in proportion to `bytes` while the member's clients are writing. */
export async function yieldToClients({ host, pauseMs }: Context, bytes: number): Promise<void> {
  const ms = (pauseMs?.() ?? 0) * Math.ceil(bytes / pausedBytes);
  if (ms > 0) await sleep(host.clock, ms);
}

/** A piece of the database. Its buffer is valid only until the next piece is read. */
interface Piece {
  readonly blob: Uint8Array;
  readonly remainingBytes: number;
}

async function receive(
  context: Context,
  file: DiskFile,
): Promise<{ bytes: number; timeMs: number }> {
  const { host, scratch, local } = context;
  const pieces = local === undefined ? remotePieces(context) : localPieces(context, local);
  let [bytes, synced, timeMs] = [0, 0, 0];
  for await (const { blob, remainingBytes } of pieces) {
    if (bytes === 0) {
      timeMs = host.clock.wallMs();
      const needed = blob.length + remainingBytes + spareBytes;
      if (host.disk.freeBytes(scratch.folder) < needed)
        throw new Error(`a snapshot needs ${humanSize(needed)} of free space in ${scratch.folder}`);
    }
    const written = settled((done) => file.writeInBackground(blob, bytes, done));
    await Promise.all([written, yieldToClients(context, blob.length)]);
    bytes += blob.length;
    if (bytes - synced < syncedBytes) continue;
    await settled((done) => file.sync(done));
    synced = bytes;
  }
  await settled((done) => file.sync(done));
  return { bytes, timeMs };
}

/**
 * Reads the database of the local member. It reuses its buffers, because every few dozen megabytes
 * of new ones would cause a full garbage collection.
 */
async function* localPieces({ signal }: Context, local: LocalMember): AsyncGenerator<Piece, void> {
  const copy = await local.copy();
  try {
    for (let remainingBytes = copy.size; remainingBytes > 0;) {
      await new Promise<void>((resolve) => void (copy.prefetch(resolve) || resolve()));
      signal?.throwIfAborted();
      const blob = copy.next(pieceBytes);
      remainingBytes -= blob.length;
      yield { blob, remainingBytes };
    }
  } finally {
    copy.close();
  }
}

async function* remotePieces({ source }: Context): AsyncGenerator<Piece, void> {
  const hash = createHash("sha256");
  let isWhole = false;
  for await (const piece of source.snapshot()) {
    if (!isWhole) {
      hash.update(piece.blob);
      isWhole = piece.remainingBytes === 0;
      yield piece;
    } else if (piece.blob.length > 0) {
      if (hash.digest().equals(piece.blob)) return;
      break;
    }
  }
  throw new Error(`the snapshot from ${source.endpoint} does not match its checksum`);
}
