import { concatBytes, emptyBytes } from "./bytes.ts";

/**
 * Shorter pieces are copied together, because each object takes about 200 bytes in addition to its
 * content.
 */
const shortBytesMax = 4096;

/**
 * Collects a body or a message. Its memory use is proportional to the total length, even if the
 * sender splits it into tiny pieces.
 */
export class BytePieces {
  length = 0;
  readonly #pieces: Uint8Array[] = [];
  /** The short pieces since the last of `#pieces`, in the first `#tailBytes`. */
  #tail = emptyBytes;
  #tailBytes = 0;

  /** The caller must not change `piece` afterwards. */
  push(piece: Uint8Array): void {
    const isShort = piece.length <= shortBytesMax && this.length > 0;
    this.length += piece.length;
    if (!isShort || this.#tailBytes > shortBytesMax) this.#closeTail();
    if (!isShort) {
      if (piece.length > 0) this.#pieces.push(piece);
      return;
    }
    const bytes = this.#tailBytes + piece.length;
    if (bytes > this.#tail.length) {
      const longer = new Uint8Array(2 * bytes);
      longer.set(this.#tail);
      this.#tail = longer;
    }
    this.#tail.set(piece, this.#tailBytes);
    this.#tailBytes = bytes;
  }

  /** Returns all bytes, and starts over. */
  take(): Uint8Array {
    this.#closeTail();
    const pieces = this.#pieces.splice(0);
    this.length = 0;
    return pieces.length === 1 ? pieces[0]! : concatBytes(pieces);
  }

  #closeTail(): void {
    if (this.#tailBytes > 0) this.#pieces.push(this.#tail.slice(0, this.#tailBytes));
    this.#tailBytes = 0;
  }
}
