// Memory for event frames, which live from the change that produced them until the end of the
// delivery. Allocating from reused chunks costs 0.1 µs, while a separate typed array costs over 1
// µs.

/** Enough for the longest response of several revisions. */
const chunkBytes = 320 * 1024;
/** Only a very large revision needs more. */
const keptChunksMax = 32;

export class FrameMemory {
  #chunks: Uint8Array[] = [];
  /** The chunk in use, and its used bytes. */
  #at = 0;
  #used = 0;

  /** Returns uninitialized bytes that are valid until `reset`. */
  allocate(length: number): Uint8Array {
    if (length > chunkBytes) return new Uint8Array(length);
    if (this.#used + length > chunkBytes) {
      this.#at++;
      this.#used = 0;
    }
    const chunk = (this.#chunks[this.#at] ??= new Uint8Array(chunkBytes));
    this.#used += length;
    return chunk.subarray(this.#used - length, this.#used);
  }

  /** Abandons the current memory, so that existing frames stay valid. */
  leave(): void {
    this.#chunks = [];
    this.#at = 0;
    this.#used = 0;
  }

  /** Reuses the memory, and frees one chunk if several were not needed. No frame may still be in use. */
  reset(): void {
    if (this.#chunks.length > 2 * (this.#at + 1)) this.#chunks.pop();
    if (this.#chunks.length > keptChunksMax) this.#chunks.length = keptChunksMax;
    this.#at = 0;
    this.#used = 0;
  }
}
