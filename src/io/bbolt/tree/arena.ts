const chunkBytes = 256 * 1024;

/** Memory for many small byte strings that are dropped together, outside the JavaScript heap. */
export class Arena {
  /** The chunk that holds the latest allocation. */
  chunk: Buffer = Buffer.alloc(0);
  #used = 0;
  #bytes = 0;
  readonly #spares: Buffer[];
  /** The chunks of full size, which a later arena may reuse when this one is no longer read. */
  readonly chunks: Buffer[] = [];

  /** Takes chunks from `spares` before it allocates any. */
  constructor(spares: Buffer[] = []) {
    this.#spares = spares;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Allocates `length` uninitialized bytes and returns their offset in `chunk`. */
  allocate(length: number): number {
    if (this.#used + length > this.chunk.length) {
      // Chunks double from small, so that a batch of a few keys takes little.
      const next = Math.min(chunkBytes, Math.max(1024, 2 * this.chunk.length));
      const spare = length <= chunkBytes ? this.#spares.pop() : undefined;
      this.chunk = spare ?? Buffer.allocUnsafeSlow(Math.max(next, length));
      if (this.chunk.length === chunkBytes) this.chunks.push(this.chunk);
      this.#used = 0;
    }
    const start = this.#used;
    this.#used += length;
    this.#bytes += length;
    return start;
  }
}
