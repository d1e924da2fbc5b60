// Builds the bytes of one write. Entry data is copied once, from where it lies into this buffer; that of a
// large entry is written from where it lies.
import { assert, crc32c, writeCount } from "../../base/index.ts";
import { type Entry, type HardState, writeHardState } from "../../core/proto/index.ts";
import { frameHeaderBytes, paddingOf, recordBytesMax, RecordType, sectorBytes } from "./record.ts";

const startBytes = 64 * 1024;
/** A buffer that grew beyond this is released after its write. */
const keptBytesMax = 4 * 1024 * 1024;
/** Room for everything of a record but an entry's data. */
const overheadMax = 80;
/** Where a record's payload begins when checksum and length take the most room. */
const prefixMax = frameHeaderBytes + 2 + (1 + 5) + (1 + 5);

export class RecordEncoder {
  #bytes = new Uint8Array(startBytes);
  /** The used length of `#bytes`. */
  #length = 0;
  /** What waits in front of `#bytes` from `#start` on. */
  #pieces: Uint8Array[] = [];
  #piecesBytes = 0;
  #start = 0;
  /** Where in the file the first of the waiting bytes goes. */
  #firstAt: number;
  #crc: number;
  readonly #apartBytesMin: number;

  /**
   * `crc` is the sum the chain of records has reached, `position` where in its file the first goes. The
   * data of an entry that has `apartBytesMin`, two sectors at least, is not copied: a write more costs
   * less, most of all where the copy's memory was not used before.
   */
  constructor(crc: number, position = 0, apartBytesMin = Infinity) {
    this.#crc = crc;
    this.#firstAt = position;
    this.#apartBytesMin = apartBytesMin;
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

  /** The bytes waiting, one piece behind the other; valid until the next `append` or `clear`. */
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

  /** Gives the waiting bytes away and begins with a buffer of its own. */
  take(): readonly Uint8Array[] {
    const taken = this.pieces();
    this.clear();
    this.#bytes = new Uint8Array(startBytes);
    return taken;
  }

  /** Nothing waits, and the next record is the first of another file. */
  beginFile(): void {
    this.#firstAt = 0;
  }

  /** The record that carries the sum over from the segment before. */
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
    this.#closeUp(RecordType.hardState, start, end, end - start);
  }

  /**
   * The type is absent for 0 and the data when empty, as etcd has them (docs/internals/wal.md). The
   * data of an entry does not change, so that a large one need not be copied.
   */
  appendEntry(entry: Entry): void {
    const data = entry.data;
    const length = data.length;
    const isApart = length >= this.#apartBytesMin;
    assert(length <= recordBytesMax, "a record fits into a file");
    this.#reserve(overheadMax + (isApart ? 2 * sectorBytes : length));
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
    const end = this.#closeUp(RecordType.entry, start, at, at - start + length);
    if (isApart) this.#finishApart(end, data);
    else if (length > 0) {
      bytes.set(data, end);
      this.#finish(end + length);
    }
  }

  /**
   * Writes the prefix and moves the payload's head, which was written at its farthest possible
   * place, up to it: the prefix holds the sum of what follows, and its length depends on that sum.
   * Ends the record unless data is still to be put at the returned place.
   */
  #closeUp(type: RecordType, start: number, end: number, payloadLength: number): number {
    const bytes = this.#bytes;
    const prefixed = this.#writePrefix(this.#length + frameHeaderBytes, type);
    const at = this.#writeLength(prefixed, payloadLength);
    // `copyWithin` is a call into V8's runtime, which costs more than these few bytes.
    for (let from = start; from < end; from++) bytes[from - start + at] = bytes[from]!;
    const closed = at + (end - start);
    if (end - start === payloadLength) this.#finish(closed);
    return closed;
  }

  /** Type and sum; returns the place after them. */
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
   * Ends the record with `data`, of which only the two ends are copied: no sector is written in two
   * goes, or a power loss could leave one that holds half of each and is no torn end.
   */
  #finishApart(end: number, data: Uint8Array): void {
    const position = this.#firstAt + this.#piecesBytes + end - this.#start;
    const head = -position & (sectorBytes - 1);
    const lent = (data.length - head) & -sectorBytes;
    const cut = end + head;
    this.#bytes.set(data.subarray(0, head), end);
    this.#bytes.set(data.subarray(head + lent), cut);
    this.#pieces.push(this.#bytes.subarray(this.#start, cut), data.subarray(head, head + lent));
    this.#piecesBytes += cut - this.#start + lent;
    this.#start = cut;
    this.#finish(end + data.length - lent, lent);
  }

  /** Fills in the frame of the record that ends at `end`; `lent` bytes of it lie elsewhere. */
  #finish(end: number, lent = 0): void {
    const bytes = this.#bytes;
    const frame = this.#length;
    const recordBytes = end - frame - frameHeaderBytes + lent;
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
    assert(more <= recordBytesMax, "a record fits into a file");
    const needed = this.#length + more;
    if (needed <= this.#bytes.length) return;
    // What pieces were made of stays where it is.
    const rest = this.#bytes.subarray(this.#start, this.#length);
    const grown = new Uint8Array(Math.max(rest.length + more, 2 * this.#bytes.length));
    grown.set(rest);
    this.#bytes = grown;
    this.#start = 0;
    this.#length = rest.length;
  }
}
