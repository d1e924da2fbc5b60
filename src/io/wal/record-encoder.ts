// Builds the bytes of one write. An entry's data is copied once, or not at all if it is large.
import { assert, crc32c, writeCount } from "../../base/index.ts";
import { type Entry, type HardState, writeHardState } from "../../core/proto/index.ts";
import { frameHeaderBytes, paddingOf, recordBytesMax, RecordType, sectorBytes } from "./record.ts";

const startBytes = 64 * 1024;
/** A buffer that grew beyond this is released after its write. */
const keptBytesMax = 4 * 1024 * 1024;
/** Room for everything of a record but an entry's data. */
const overheadMax = 80;
/** The payload's offset in a record when checksum and length are longest. */
const prefixMax = frameHeaderBytes + 2 + (1 + 5) + (1 + 5);

export class RecordEncoder {
  #bytes = new Uint8Array(startBytes);
  #spare: Uint8Array<ArrayBuffer> | undefined;
  /** The used length of `#bytes`. */
  #length = 0;
  /** Waiting bytes that come before `#bytes[#start]`. */
  #pieces: Uint8Array[] = [];
  #piecesBytes = 0;
  #start = 0;
  /** Where in the file the first of the waiting bytes goes. */
  #firstAt: number;
  #crc: number;
  readonly #uncopiedBytesMin: number;

  /**
   * `crc` continues the chain of checksums, and `position` is the file offset of the first record. Entry
   * data of `uncopiedBytesMin` or more, which must be at least two sectors, is written without a copy.
   */
  constructor(crc: number, position = 0, uncopiedBytesMin = Infinity) {
    this.#crc = crc;
    this.#firstAt = position;
    this.#uncopiedBytesMin = uncopiedBytesMin;
  }

  get crc(): number {
    return this.#crc;
  }

  /** Bytes waiting. */
  get length(): number {
    return this.#piecesBytes + this.#length - this.#start;
  }

  /** Where in its file the next record will begin. */
  get position(): number {
    return this.#firstAt + this.length;
  }

  /** Returns the buffered bytes in order. They are valid until the next `append` or `clear`. */
  pieces(): readonly Uint8Array[] {
    const last = this.#bytes.subarray(this.#start, this.#length);
    return this.#pieces.length === 0 ? [last] : [...this.#pieces, last];
  }

  /** Drops the bytes that were written or handed off. Later records follow them in the file. */
  clear(): void {
    this.#firstAt = this.position;
    this.#length = 0;
    this.#start = 0;
    if (this.#pieces.length > 0) this.#pieces = [];
    this.#piecesBytes = 0;
    if (this.#bytes.length > keptBytesMax) this.#bytes = new Uint8Array(startBytes);
  }

  /** Removes and returns the waiting bytes. The encoder continues in another buffer. */
  take(): readonly Uint8Array[] {
    const taken = this.pieces();
    this.clear();
    this.#bytes = this.#spare ?? new Uint8Array(startBytes);
    this.#spare = undefined;
    return taken;
  }

  /** Takes back the buffer of pieces that `take` returned, once they are written. */
  recycle(pieces: readonly Uint8Array[]): void {
    const { buffer } = pieces.at(-1)!;
    if (buffer.byteLength <= keptBytesMax) this.#spare = new Uint8Array(buffer as ArrayBuffer);
  }

  /** Starts a new file. No bytes may be buffered. */
  beginFile(): void {
    this.#firstAt = 0;
  }

  /** Appends the record that carries the checksum over from the previous segment. */
  appendCrc(): void {
    this.#reserve(overheadMax);
    const start = this.#length + frameHeaderBytes;
    this.#finish(this.#writePrefix(start, RecordType.crc));
  }

  appendPayload(type: RecordType, payload: Uint8Array): void {
    this.#reserve(overheadMax + payload.length);
    this.#crc = crc32c(this.#crc, payload);
    const start = this.#length + frameHeaderBytes;
    const at = this.#writeLength(this.#writePrefix(start, type), payload.length);
    this.#bytes.set(payload, at);
    this.#finish(at + payload.length);
  }

  appendHardState(state: HardState): void {
    this.#reserve(overheadMax);
    const start = this.#length + prefixMax;
    const end = writeHardState(state, this.#bytes, start);
    this.#crc = crc32c(this.#crc, this.#bytes, start, end);
    this.#writeHead(RecordType.hardState, start, end, end - start);
  }

  /**
   * Appends an entry. As in etcd, type 0 and empty data are omitted (docs/internals/wal.md). Large data
   * is not copied, because an entry's data never changes.
   */
  appendEntry(entry: Entry): void {
    const data = entry.data;
    const length = data.length;
    const isUncopied = length >= this.#uncopiedBytesMin;
    assert(length <= recordBytesMax, "a record fits into a file", length);
    this.#reserve(overheadMax + (isUncopied ? 2 * sectorBytes : length));
    const bytes = this.#bytes;
    const start = this.#length + prefixMax;
    let at = start;
    if (entry.type !== 0) {
      bytes[at] = 0x08;
      at = writeCount(entry.type, bytes, at + 1);
    }
    bytes[at] = 0x10;
    at = writeCount(entry.term, bytes, at + 1);
    bytes[at] = 0x18;
    at = writeCount(entry.index, bytes, at + 1);
    if (length > 0) {
      bytes[at] = 0x22;
      at = writeCount(length, bytes, at + 1);
    }
    this.#crc = crc32c(this.#crc, bytes, start, at);
    if (length > 0) this.#crc = crc32c(this.#crc, data);
    const end = this.#writeHead(RecordType.entry, start, at, at - start + length);
    if (isUncopied) this.#finishUncopied(end, data);
    else if (length > 0) {
      bytes.set(data, end);
      this.#finish(end + length);
    }
  }

  /**
   * Writes the prefix, and moves the payload's head down to it. The head is written first, because the
   * prefix holds its checksum and so has a variable length. Returns where the data goes, and ends a
   * record that has none.
   */
  #writeHead(type: RecordType, start: number, end: number, payloadLength: number): number {
    const bytes = this.#bytes;
    const prefixed = this.#writePrefix(this.#length + frameHeaderBytes, type);
    const at = this.#writeLength(prefixed, payloadLength);
    // `copyWithin` is a call into V8's runtime, which costs more than these few bytes.
    for (let from = start; from < end; from++) bytes[from - start + at] = bytes[from]!;
    const closed = at + (end - start);
    if (end - start === payloadLength) this.#finish(closed);
    return closed;
  }

  /** Writes the type and the checksum, and returns the offset after them. */
  #writePrefix(at: number, type: RecordType): number {
    const bytes = this.#bytes;
    bytes[at] = 0x08;
    bytes[at + 1] = type;
    bytes[at + 2] = 0x10;
    return writeCount(this.#crc, bytes, at + 3);
  }

  #writeLength(at: number, payloadLength: number): number {
    this.#bytes[at] = 0x1a;
    return writeCount(payloadLength, this.#bytes, at + 1);
  }

  /**
   * Ends the record with `data`, and copies only its two ends. Each sector must be in one write: after a
   * power loss, a half-written sector would not look like a torn end.
   */
  #finishUncopied(end: number, data: Uint8Array): void {
    const position = this.#firstAt + this.#piecesBytes + end - this.#start;
    const head = -position & (sectorBytes - 1);
    const uncopied = (data.length - head) & -sectorBytes;
    const cut = end + head;
    this.#bytes.set(data.subarray(0, head), end);
    this.#bytes.set(data.subarray(head + uncopied), cut);
    this.#pieces.push(this.#bytes.subarray(this.#start, cut), data.subarray(head, head + uncopied));
    this.#piecesBytes += cut - this.#start + uncopied;
    this.#start = cut;
    this.#finish(end + data.length - uncopied, uncopied);
  }

  /** Fills in the frame of the record that ends at `end`; `uncopied` bytes of it lie elsewhere. */
  #finish(end: number, uncopied = 0): void {
    const bytes = this.#bytes;
    const frame = this.#length;
    const recordBytes = end - frame - frameHeaderBytes + uncopied;
    const padding = paddingOf(recordBytes);
    bytes[frame] = recordBytes;
    bytes[frame + 1] = recordBytes >>> 8;
    bytes[frame + 2] = recordBytes >>> 16;
    bytes[frame + 3] = recordBytes >>> 24;
    bytes[frame + 4] = 0;
    bytes[frame + 5] = 0;
    bytes[frame + 6] = 0;
    bytes[frame + 7] = padding === 0 ? 0 : 0x80 | padding;
    for (let at = end; at < end + padding; at++) bytes[at] = 0;
    this.#length = end + padding;
  }

  #reserve(more: number): void {
    assert(more <= recordBytesMax, "a record fits into a file", more);
    const needed = this.#length + more;
    if (needed <= this.#bytes.length) return;
    // Earlier pieces keep the old buffer.
    const rest = this.#bytes.subarray(this.#start, this.#length);
    const grown = new Uint8Array(Math.max(rest.length + more, 2 * this.#bytes.length));
    grown.set(rest);
    this.#bytes = grown;
    this.#start = 0;
    this.#length = rest.length;
  }
}
