import { assert } from "../../../base/index.ts";
import type { WantedRecords } from "../cold-reads.ts";
import { ByteWriter } from "./byte-writer.ts";

/** Target size of a piece. Only a single large write makes one longer. */
export const pieceBytes = 1024 * 1024;
/** Bytes of a message that are held. The rest is written again when the client takes it. */
const heldBytesDefault = 32 * 1024 * 1024;
/** `append` copies up to this many bytes. It takes over the pieces of a longer message. */
const copiedBytesMax = 64 * 1024;

/** A piece that is not kept in memory. It is written again when it is about to be sent. */
export interface LatePiece {
  readonly length: number;
  /** Writes the same bytes as the first time. */
  write(writer: ByteWriter): void;
  /** Names the records that `write` reads. */
  want?(wanted: WantedRecords): void;
}

/**
 * A large message in several buffers. It is never copied whole, and each buffer can be released once
 * sent. Its first piece has the headroom of a `ByteWriter`.
 */
export class PiecedWriter {
  readonly #pieces: (ByteWriter | LatePiece)[];
  /** Bytes in all pieces but the last. */
  #bytesBefore = 0;
  /** Bytes in late pieces. */
  #lateBytes = 0;
  /** The limit for `isFull`. */
  heldBytesMax = heldBytesDefault;

  constructor(first = new ByteWriter(1024)) {
    this.#pieces = [first];
  }

  /** How many pieces there are. */
  get count(): number {
    return this.#pieces.length;
  }

  /** Bytes written. */
  get length(): number {
    return this.#bytesBefore + this.#last.length;
  }

  /** Bytes held in memory. */
  get heldBytes(): number {
    return this.length - this.#lateBytes;
  }

  /** Whether all of it is in memory. */
  get isHeld(): boolean {
    return this.#lateBytes === 0;
  }

  /** Whether further data should be added as late pieces. */
  get isFull(): boolean {
    return this.heldBytes >= this.heldBytesMax;
  }

  /** Limits a part that will be appended to the bytes that this message may still hold. */
  limit(part: PiecedWriter): PiecedWriter {
    part.heldBytesMax = this.heldBytesMax - this.heldBytes;
    return part;
  }

  get #last(): ByteWriter | LatePiece {
    return this.#pieces.at(-1)!;
  }

  /** Returns a piece. A late one is written now, and stays in memory. */
  piece(at: number): ByteWriter {
    const piece = this.#pieces[at]!;
    if (piece instanceof ByteWriter) return piece;
    const writer = new ByteWriter(piece.length);
    piece.write(writer);
    assert(writer.length === piece.length, "what is written once more is as long as it was");
    this.#pieces[at] = writer;
    this.#lateBytes -= piece.length;
    return writer;
  }

  /** Names the records that `piece` would read. */
  want(at: number, wanted: WantedRecords): void {
    const piece = this.#pieces[at]!;
    if (!(piece instanceof ByteWriter)) piece.want?.(wanted);
  }

  /** Returns a writer with space for about `bytes`. Call it again before each write. */
  writerFor(bytes: number): ByteWriter {
    const last = this.#last;
    if (last instanceof ByteWriter && (last.length === 0 || last.length + bytes <= pieceBytes)) {
      last.ensure(bytes);
      return last;
    }
    // Only a few bytes stand between two late pieces.
    const guess = this.isFull ? 0 : Math.min(this.length, pieceBytes);
    const writer = new ByteWriter(Math.max(bytes, guess));
    this.#add(writer);
    return writer;
  }

  /** Appends a piece that is written only when it is needed. */
  addLate(piece: LatePiece): void {
    if (piece.length === 0) return;
    this.#add(piece);
    this.#lateBytes += piece.length;
  }

  /** Appends another writer's content. That writer must not be used afterwards. */
  append(other: PiecedWriter): void {
    assert(other !== this, "a message does not contain itself");
    const { length } = other;
    if (length > copiedBytesMax || other.#lateBytes > 0) {
      this.#lateBytes += other.#lateBytes;
      for (const piece of other.#pieces) this.#add(piece);
      return;
    }
    const to = this.writerFor(length);
    for (const piece of other.#pieces) {
      if (piece instanceof ByteWriter) to.bytes(piece.buffer, piece.start, piece.at);
    }
    other.release();
  }

  /** Releases all memory. Pieces may have been released before. */
  release(): void {
    for (const piece of this.#pieces) if (piece instanceof ByteWriter) piece.release();
  }

  #add(piece: ByteWriter | LatePiece): void {
    this.#bytesBefore += this.#last.length;
    this.#pieces.push(piece);
  }
}
