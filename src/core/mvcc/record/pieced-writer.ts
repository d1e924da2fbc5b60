// A response can be hundreds of megabytes, and a slow client may take minutes to read it. It is
// therefore built as a list of "pieces", each of which is freed once it has been sent.
//
// A piece that consists of stored records can be "deferred": it remembers how to read those records
// again, so its bytes are only a cache, and can be dropped when memory is short. The records must
// stay pinned (compaction/pins.ts) until the piece has been sent.
import { assert, concatBytes } from "../../../base/index.ts";
import type { WantedRecords } from "../cold-reads.ts";
import { ByteWriter } from "./byte-writer.ts";

/** Target size of a piece. Only a single large write makes one longer. */
export const pieceBytes = 256 * 1024;
/** How many bytes of a message's deferred pieces are cached, unless its sender drops them. */
const cachedBytesDefault = 32 * 1024 * 1024;
/** `append` copies up to this many bytes. It takes over the pieces of a longer message. */
const copiedBytesMax = 64 * 1024;
/** A shorter piece is copied and kept, because reading it again would not pay. */
const deferredBytesMin = 4096;
/** The approximate size of a `PieceSource`, which a deferred piece holds instead of its bytes. */
const deferredOverheadBytes = 512;

/** How to read a piece again. Its records must be pinned. */
export interface PieceSource {
  /** Writes the same bytes as the first time. */
  write(writer: ByteWriter): void;
  /** Names the records that `write` reads. */
  want(wanted: WantedRecords): void;
}

/** A piece that need not stay in memory, because it can be read again from the store. */
interface DeferredPiece extends PieceSource {
  readonly length: number;
}

/** The deferred pieces of a message, and of its parts, that are in memory. */
class PieceCache {
  bytes = 0;
  /** While the message is being built, new pieces are not cached beyond this size. */
  bytesMax = cachedBytesDefault;
  readonly #writers = new Map<DeferredPiece, ByteWriter>();

  get(piece: DeferredPiece): ByteWriter | undefined {
    return this.#writers.get(piece);
  }

  set(piece: DeferredPiece, writer: ByteWriter): void {
    this.#writers.set(piece, writer);
    this.bytes += piece.length;
  }

  delete(piece: DeferredPiece): void {
    this.#writers.get(piece)?.release();
    if (this.#writers.delete(piece)) this.bytes -= piece.length;
  }

  /** Frees all pieces, and caches none that are added later. */
  drop(): void {
    this.bytesMax = 0;
    for (const piece of this.#writers.keys()) this.delete(piece);
  }
}

/** A large message in several buffers. It is never copied whole, and each buffer can be freed once sent. */
export class PiecedWriter {
  cache = new PieceCache();
  readonly #pieces: (ByteWriter | DeferredPiece)[];
  /** Bytes in all pieces but the last. */
  #bytesBefore = 0;
  /** The part of `length` that takes no memory outside the cache. */
  #savedBytes = 0;

  constructor(first = new ByteWriter(64)) {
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

  /** The memory that the message takes outside its cache. Freeing pieces does not lower it. */
  get heldBytes(): number {
    return this.length - this.#savedBytes;
  }

  /** Lets an empty message, which will be appended to this one, use this one's cache. */
  adopt(part: PiecedWriter): PiecedWriter {
    part.cache = this.cache;
    return part;
  }

  get #last(): ByteWriter | DeferredPiece {
    return this.#pieces.at(-1)!;
  }

  /** Returns a view that is valid until the piece is freed or the cache is dropped. It may read the store. */
  piece(at: number): Uint8Array {
    const piece = this.#pieces[at]!;
    const writer = piece instanceof ByteWriter ? piece : this.#read(piece);
    return writer.buffer.subarray(writer.start, writer.at);
  }

  /** Names the records that `piece` would read. */
  want(at: number, wanted: WantedRecords): void {
    const piece = this.#pieces[at]!;
    if (!(piece instanceof ByteWriter)) piece.want(wanted);
  }

  /** `head` and all pieces, in one piece of memory. */
  whole(head: Uint8Array): Uint8Array {
    return concatBytes([head, ...this.#pieces.map((_, at) => this.piece(at))]);
  }

  /** Returns a writer with space for about `bytes`. Call it again before each write. */
  writerFor(bytes: number): ByteWriter {
    const last = this.#last;
    if (last instanceof ByteWriter && (last.length === 0 || last.length + bytes <= pieceBytes)) {
      last.ensure(bytes);
      return last;
    }
    // After a deferred piece a small buffer will do, because the next deferred piece usually follows soon.
    const writer = new ByteWriter(last instanceof ByteWriter ? Math.max(bytes, pieceBytes) : bytes);
    this.#add(writer);
    return writer;
  }

  /** Appends bytes that `source` can read again. It takes over `written`. */
  addDeferred(written: ByteWriter, source: PieceSource): void {
    const { length, buffer, start, at } = written;
    if (length < deferredBytesMin) {
      this.writerFor(length).bytes(buffer, start, at);
      return written.release();
    }
    const piece = { ...source, length };
    this.#add(piece);
    this.#savedBytes += length - deferredOverheadBytes;
    if (this.cache.bytes < this.cache.bytesMax) this.cache.set(piece, written);
    else written.release();
  }

  /** Appends another writer's content. That writer must not be used afterwards. */
  append(other: PiecedWriter): void {
    assert(other !== this, "a message does not contain itself");
    const { length } = other;
    if (length > copiedBytesMax || other.#savedBytes > 0) {
      assert(other.#savedBytes === 0 || other.cache === this.cache, "parts share one cache");
      this.#savedBytes += other.#savedBytes;
      for (const piece of other.#pieces) this.#add(piece);
      return;
    }
    const to = this.writerFor(length);
    for (const piece of other.#pieces) {
      if (piece instanceof ByteWriter) to.bytes(piece.buffer, piece.start, piece.at);
    }
    other.release();
  }

  /** Frees a piece that has been sent. */
  free(at: number): void {
    const piece = this.#pieces[at]!;
    if (piece instanceof ByteWriter) piece.release();
    else this.cache.delete(piece);
  }

  /** Frees a piece that can be read again, if the cache is over its limit. */
  trim(at: number): void {
    const piece = this.#pieces[at]!;
    if (!(piece instanceof ByteWriter) && this.cache.bytes > this.cache.bytesMax)
      this.cache.delete(piece);
  }

  /** Frees all pieces. Some may have been freed before. */
  release(): void {
    for (let at = 0; at < this.count; at++) this.free(at);
  }

  #read(piece: DeferredPiece): ByteWriter {
    const cached = this.cache.get(piece);
    if (cached !== undefined) return cached;
    // A source reserves a little more space than it uses. Without this slack, the buffer would
    // double.
    const writer = new ByteWriter(piece.length + (piece.length >> 4) + 128);
    piece.write(writer);
    assert(
      writer.length === piece.length,
      "what is written once more is as long as it was",
      writer.length,
      piece.length,
    );
    this.cache.set(piece, writer);
    return writer;
  }

  #add(piece: ByteWriter | DeferredPiece): void {
    this.#bytesBefore += this.#last.length;
    this.#pieces.push(piece);
  }
}
