// Copies a snapshot file of any size, and hashes it in the same pass.
import { createHash } from "node:crypto";
import { type Disk, type DiskFile, settled } from "../../io/host/index.ts";
import { UnusableFileError } from "../foreign-file.ts";

const digestBytes = 32;
/** Pages fill whole sectors, so any remainder is the digest (v3_snapshot.go hasChecksum). */
const sectorBytes = 512;
/**
 * A piece this small stays in the processor's cache between read and write. That takes half the time of
 * 8 MiB.
 */
const pieceBytes = 256 * 1024;
/** Bytes written between background syncs, which shorten the final sync. */
const syncedBytes = 64 * 1024 * 1024;

export interface CopyOptions {
  readonly disk: Disk;
  readonly from: string;
  readonly to: string;
  /** Skips the digest, which a file from a data directory does not have. */
  readonly skipHashCheck: boolean;
  /** Called with the bytes copied so far and the total. */
  readonly progress?: ((copied: number, total: number) => void) | undefined;
}

/** Copies the database without its digest, durably. Throws when the digest does not match. */
export async function copySnapshot(options: CopyOptions): Promise<void> {
  const { disk, from, skipHashCheck } = options;
  const source = disk.open(from, { readOnly: true });
  try {
    const size = source.size();
    const hasDigest = size % sectorBytes === digestBytes;
    if (!hasDigest && !skipHashCheck) {
      throw new UnusableFileError("snapshot missing hash but --skip-hash-check=false");
    }
    const bodyBytes = hasDigest ? size - digestBytes : size;
    const target = disk.open(options.to, { create: true, exclusive: true });
    try {
      const digest = await copyBody(source, target, bodyBytes, options);
      if (hasDigest && !skipHashCheck) compare(source, bodyBytes, digest);
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
}

async function copyBody(
  source: DiskFile,
  target: DiskFile,
  bodyBytes: number,
  { skipHashCheck, progress }: CopyOptions,
): Promise<Uint8Array> {
  const hash = createHash("sha256");
  const piece = new Uint8Array(pieceBytes);
  let syncing = Promise.resolve();
  for (let at = 0; at < bodyBytes; at += pieceBytes) {
    const read = piece.subarray(0, Math.min(pieceBytes, bodyBytes - at));
    if (source.readInto(read, 0, read.length, at) < read.length) {
      throw new UnusableFileError(`${source.path} was truncated while it was being read`);
    }
    if (!skipHashCheck) hash.update(read);
    target.write(read, at);
    if ((at + pieceBytes) % syncedBytes !== 0) continue;
    await syncing;
    syncing = settled((done) => target.sync(done));
    // The failure is handled where the promise is awaited.
    syncing.catch(() => {});
    progress?.(at + read.length, bodyBytes);
  }
  await syncing;
  await settled((done) => target.sync(done));
  return hash.digest();
}

function compare(source: DiskFile, bodyBytes: number, digest: Uint8Array): void {
  const saved = Buffer.alloc(digestBytes);
  source.readInto(saved, 0, digestBytes, bodyBytes);
  if (saved.equals(digest)) return;
  const list = (bytes: Uint8Array): string => `[${[...bytes].join(" ")}]`;
  throw new UnusableFileError(
    `expected sha256 ${list(saved)}, got ${list(digest)}: ${source.path} has changed since it was saved`,
  );
}
