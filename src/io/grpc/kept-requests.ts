/** Requests are kept in pieces of this size, and none that is longer. */
const pieceBytes = 64 * 1024;
const sparePiecesMax = 16;

/** Memory that many requests share. */
export interface Piece {
  readonly bytes: Uint8Array;
  used: number;
  /** Requests in it that are not released. */
  requests: number;
}

const newPiece = (): Piece => ({ bytes: new Uint8Array(pieceBytes), used: 0, requests: 0 });

/**
 * Copies of requests whose calls wait for their answers. A piece is used again when none of its calls is
 * left, so a copy allocates nothing and goes to memory that the processor has cached.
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
