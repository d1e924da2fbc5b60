// Buffers outgoing bytes. Small frames are copied into pooled chunks, and large payloads are appended by
// reference. An idle connection holds no chunk.

import { frameHeaderBytes, framePayloadBytesMax } from "./frame.ts";

/** Holds two full frames, which is a good size for a write. */
const chunkBytes = 2 * (framePayloadBytesMax + frameHeaderBytes);
const pooledChunksMax = 256;
const pool: Buffer[] = [];
/** A write up to this size is short, such as a lease renewal's response or a small event. */
const shortBytes = 512;

// Below this a copy into the chunk is cheaper than a segment of its own.
const copyBytesMax = 2048;

/** The segments of one write, and the chunks to recycle after it. */
export interface Outgoing {
  readonly segments: readonly Uint8Array[];
  readonly chunks: readonly Buffer[];
  readonly bytes: number;
}

export class OutputBuffer {
  /** The chunk being filled; valid after `reserve`. */
  chunk: Buffer = emptyChunk;
  at = 0;
  #from = 0;
  #segments: Uint8Array[] = [];
  #chunks: Buffer[] = [];
  #closedBytes = 0;
  /** Whether the last write was short. */
  #wasShort = true;

  get bytes(): number {
    return this.#closedBytes + this.at - this.#from;
  }

  /** Reserves `bytes` (at most a chunk) at `chunk[at]`. The caller writes them and advances `at`. */
  reserve(bytes: number): void {
    if (this.at + bytes <= this.chunk.length) return;
    this.#cut();
    // Use a small buffer if the pool is empty. One event can go to thousands of connections at
    // once, and a whole chunk for each would take far more memory than the pool has.
    if (this.#wasShort && this.bytes + bytes <= shortBytes && pool.length === 0) {
      this.chunk = Buffer.allocUnsafe(shortBytes);
    } else {
      this.chunk = takeChunk();
      this.#chunks.push(this.chunk);
    }
    this.at = 0;
    this.#from = 0;
  }

  /** Appends bytes that nobody will change until they are written. */
  append(view: Uint8Array): void {
    if (view.length <= copyBytesMax) {
      this.reserve(view.length);
      this.chunk.set(view, this.at);
      this.at += view.length;
      return;
    }
    this.#cut();
    this.#segments.push(view);
    this.#closedBytes += view.length;
  }

  /** Takes over a chunk, and recycles it after the next write. */
  adopt(chunk: Buffer): void {
    this.#chunks.push(chunk);
  }

  take(): Outgoing {
    this.#cut();
    const outgoing = { segments: this.#segments, chunks: this.#chunks, bytes: this.#closedBytes };
    this.#wasShort = outgoing.bytes <= shortBytes;
    this.#segments = [];
    this.#chunks = [];
    this.#closedBytes = 0;
    this.chunk = emptyChunk;
    this.at = 0;
    this.#from = 0;
    return outgoing;
  }

  #cut(): void {
    if (this.at === this.#from) return;
    this.#segments.push(this.chunk.subarray(this.#from, this.at));
    this.#closedBytes += this.at - this.#from;
    this.#from = this.at;
  }
}

const emptyChunk = Buffer.alloc(0);

export const takeChunk = (): Buffer => pool.pop() ?? Buffer.allocUnsafeSlow(chunkBytes);

/** Returns written chunks to the pool. */
export function recycleChunks(chunks: readonly Buffer[]): void {
  for (const chunk of chunks) if (pool.length < pooledChunksMax) pool.push(chunk);
}
