// Reads fixed numbers of bytes from a sequence of chunks. Bytes that lie within one chunk are not copied.
import { assert, emptyBytes } from "../../../base/index.ts";

/**
 * The first allocation for bytes that span chunks. It is small, because the peer may lie about the
 * length.
 */
const firstCapacity = 64 * 1024;
/** The second allocation fits the largest ordinary entry. Doubling would copy that entry twice. */
const secondCapacity = 2 * 1024 * 1024;

export class ByteAssembler {
  /** The buffer of the last `claim`. It is never written again, so views into it may be kept. */
  bytes: Uint8Array = emptyBytes;
  start = 0;
  #chunk: Uint8Array = emptyBytes;
  #at = 0;
  #partial: Uint8Array = emptyBytes;
  #filled = 0;

  /** Takes ownership of the next chunk. The previous chunk must be used up. */
  feed(chunk: Uint8Array): void {
    assert(
      this.#at === this.#chunk.length,
      "a chunk is used up before the next one comes",
      this.#at,
      this.#chunk.length,
    );
    this.#chunk = chunk;
    this.#at = 0;
  }

  /** True unless a `claim` has received only part of its bytes. */
  get isAtBoundary(): boolean {
    return this.#filled === 0 && this.#at === this.#chunk.length;
  }

  /**
   * Makes the next `length` bytes available at `bytes[start, +length)`. Returns false if more input is
   * needed; the caller then claims the same length again.
   */
  claim(length: number): boolean {
    const available = this.#chunk.length - this.#at;
    if (this.#filled === 0 && available >= length) {
      this.bytes = this.#chunk;
      this.start = this.#at;
      this.#at += length;
      return true;
    }
    if (available === 0) return false;
    assert(length >= this.#filled, "a run that has begun keeps its length", length, this.#filled);
    const taken = Math.min(length - this.#filled, available);
    this.#reserve(this.#filled + taken, length);
    this.#partial.set(this.#chunk.subarray(this.#at, this.#at + taken), this.#filled);
    this.#filled += taken;
    this.#at += taken;
    if (this.#filled < length) return false;
    this.bytes = this.#partial;
    this.start = 0;
    this.#partial = emptyBytes;
    this.#filled = 0;
    return true;
  }

  /** Returns the unread bytes of the current chunk. */
  rest(): Uint8Array {
    assert(this.#filled === 0, "between runs", this.#filled);
    const rest = this.#chunk.subarray(this.#at);
    this.#at = this.#chunk.length;
    return rest;
  }

  /** Grows the buffer with the bytes received, not with the announced length. */
  #reserve(needed: number, length: number): void {
    if (needed <= this.#partial.length) return;
    const least = needed <= firstCapacity ? firstCapacity : secondCapacity;
    const capacity = Math.min(length, Math.max(needed, 2 * this.#partial.length, least));
    const grown = new Uint8Array(capacity);
    grown.set(this.#partial.subarray(0, this.#filled));
    this.#partial = grown;
  }
}
