// Memory for frames, which live from the change that made them to the end of the delivery. Carving
// them from one chunk that is used again costs 0.1 µs; a typed array of its own costs over 1 µs.

const chunkBytes = 256 * 1024;
const sharedBytesMax = 16 * 1024;

export class FrameMemory {
  #chunk: Uint8Array = new Uint8Array(0);
  #used = 0;

  /** Bytes to be filled, valid until `reset`. */
  allocate(length: number): Uint8Array {
    if (length > sharedBytesMax) return new Uint8Array(length);
    // A full chunk is left to its frames; the next one is kept for later turns.
    if (this.#used + length > this.#chunk.length) {
      this.#chunk = new Uint8Array(chunkBytes);
      this.#used = 0;
    }
    this.#used += length;
    return this.#chunk.subarray(this.#used - length, this.#used);
  }

  /** Abandons the current memory, so that existing frames stay valid. */
  leave(): void {
    this.#chunk = new Uint8Array(0);
    this.#used = 0;
  }

  /** Reuses the memory. No frame may still be in use. */
  reset(): void {
    this.#used = 0;
  }
}
