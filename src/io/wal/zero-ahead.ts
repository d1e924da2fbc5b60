// Writes zeros in front of the log, so that a record overwrites blocks the file system already has:
// its sync then needs no journal commit (docs/adr/0007-fsync-and-preallocation.md).
import type { Disk, DiskFile } from "../host/index.ts";

/** Zeros written per sync. */
const pieceBytes = 64 * 1024;
/**
 * The size of each write. The page cache keeps one write as one folio, and flushes a folio whole. With
 * 64 KiB writes, every small sync would write 64 KiB.
 */
const blockBytes = 4096;
const zeros = new Uint8Array(blockBytes);

export interface ZeroAheadOptions {
  readonly disk: Disk;
  readonly path: string;
  /** No zeros at or behind this position. */
  readonly limit: number;
  /** How many bytes of zeros to keep ahead of the log. */
  readonly aheadBytes: number;
  /** Returns the log's current end. It is read before each piece, because records arrive during a sync. */
  readonly position: () => number;
  /** Whether syncs are small now, so that a journal commit would cost more than the zeros do. */
  readonly isWorthIt: () => boolean;
  /** Called if the zeros could not be synced. No later sync of this file can be trusted. */
  readonly onError: (error: Error) => void;
}

/**
 * Writes one segment's zeros. The writes run on the calling thread, so they never overtake a record. The
 * syncs run in the background on a separate descriptor, so the log's own sync still sees their errors.
 */
export class ZeroAhead {
  readonly #file: DiskFile;
  readonly #limit: number;
  readonly #aheadBytes: number;
  readonly #position: () => number;
  readonly #isWorthIt: () => boolean;
  readonly #onError: (error: Error) => void;
  #frontier = 0;
  #busy = false;
  #stopped = false;

  constructor(options: ZeroAheadOptions) {
    this.#file = options.disk.open(options.path);
    this.#limit = options.limit - (options.limit % blockBytes);
    this.#aheadBytes = options.aheadBytes;
    this.#position = options.position;
    this.#isWorthIt = options.isWorthIt;
    this.#onError = options.onError;
  }

  /** Call this when nothing waits to be written. */
  advance(): void {
    if (this.#busy || this.#stopped || !this.#isWorthIt()) return;
    if (this.#frontier - this.#position() < this.#aheadBytes / 2) this.#writePiece();
  }

  /** No zeros after this; the segment may then be cut to its length. */
  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#file.close();
  }

  #writePiece(): void {
    const position = this.#position();
    const behindLog = position + (-position & (blockBytes - 1));
    const from = Math.max(this.#frontier, behindLog);
    const length = Math.min(pieceBytes - (from % pieceBytes), this.#limit - from);
    if (length <= 0) return;
    try {
      for (let at = from; at < from + length; at += blockBytes) this.#file.write(zeros, at);
    } catch {
      // The disk is full. The log reports that when it reaches this position.
      this.stop();
      return;
    }
    this.#frontier = from + length;
    this.#busy = true;
    this.#file.sync((error) => this.#synced(error));
  }

  #synced(error: Error | undefined): void {
    this.#busy = false;
    if (this.#stopped) return;
    if (error !== undefined) {
      this.stop();
      this.#onError(error);
    } else if (this.#isWorthIt() && this.#frontier - this.#position() < this.#aheadBytes) {
      this.#writePiece();
    }
  }
}
