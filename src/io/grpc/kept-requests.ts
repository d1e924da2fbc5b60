/** The size of each shared buffer. Longer requests are not kept. */
const pieceBytes = 64 * 1024;
const sparePiecesMax = 16;

/** Memory that many requests share. */
export interface Piece {
  readonly bytes: Uint8Array;
  used: number;
  /** The number of its requests that are not released yet. */
  requests: number;
}

const newPiece = (): Piece => ({ bytes: new Uint8Array(pieceBytes), used: 0, requests: 0 });

/**
 * Keeps copies of the requests of pending calls, for the log of slow calls. A buffer is reused when
 * all its calls have ended, so a copy allocates nothing and usually hits the CPU cache.
 */
export class KeptRequests {
  #piece: Piece = newPiece();
  readonly #spares: Piece[] = [];

  /** Returns the piece whose used part now ends with the copy; undefined for a request that is too long. */
  keep(message: Uint8Array): Piece | undefined {
    const { length } = message;
    if (length > pieceBytes) return undefined;
    if (this.#piece.used + length > pieceBytes) this.#piece = this.#spares.pop() ?? newPiece();
    const piece = this.#piece;
    piece.bytes.set(message, piece.used);
    piece.used += length;
    piece.requests++;
    return piece;
  }

  release(piece: Piece): void {
    if (--piece.requests > 0) return;
    piece.used = 0;
    if (piece !== this.#piece && this.#spares.length < sparePiecesMax) this.#spares.push(piece);
  }
}
