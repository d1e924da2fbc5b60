// Reads the records of a log, across its files (server/storage/wal/decoder.go).
//
// The hard part is a record that cannot be read. If a crash interrupted its write (a "torn write"),
// it was never acknowledged and may be dropped. If the disk has damaged it, dropping it would lose
// acknowledged data. etcd assumes a torn write if the record is in the last file and has an
// all-zero sector. We also have the synced mark (synced-mark.ts): a record before the mark was
// durable, so it cannot be torn.
import { crc32c, varintEnd } from "../../base/index.ts";
import { MalformedError, wire } from "../../core/proto/index.ts";
import type { DiskFile } from "../host/index.ts";
import { frameHeaderBytes, RecordType, sectorBytes } from "./record.ts";
import { isBefore, type SyncedPosition } from "./synced-mark.ts";
import { WalError, walErrors } from "./wal-error.ts";

/** A last record that ends in this many zero bytes was written only partly. */
const zerosMin = 9;

/** Decodes records. When `next()` returns true, the fields describe the record until the next call. */
export class RecordDecoder {
  #readers: SegmentReader[];
  readonly #mark: SyncedPosition | undefined;
  readonly #skims: boolean;
  #at = 0;
  #crc = 0;
  #offset = 0;

  type = 0;
  /** The checksum stored in the record. */
  recordCrc = 0;
  /** The payload is bytes[start, end); empty when the record has none. */
  bytes: Uint8Array = new Uint8Array(0);
  start = 0;
  end = 0;

  /** With `skims`, checksums of entries below the mark are not verified. Do not use it to read entries. */
  constructor(files: readonly DiskFile[], mark?: SyncedPosition, skims = false) {
    this.#readers = files.map((file) => new SegmentReader(file));
    this.#mark = mark;
    this.#skims = skims;
  }

  /** Reads the records in [start, end) of one file. `crc` is the checksum before them, or 0 if not known. */
  static within(file: DiskFile, range: Record<"start" | "end" | "crc", number>): RecordDecoder {
    const decoder = new RecordDecoder([]);
    decoder.#readers = [new SegmentReader(file, range.end)];
    decoder.#offset = range.start;
    decoder.#crc = range.crc;
    return decoder;
  }

  /** The end of the last valid record in the current file. */
  get lastOffset(): number {
    return this.#offset;
  }

  /** The checksum of all payloads so far, continued from the last crc record. */
  get crc(): number {
    return this.#crc;
  }

  /** Returns the payload as a view that stays valid. */
  payload(): Uint8Array {
    return this.bytes.subarray(this.start, this.end);
  }

  /**
   * Returns false at the clean end of the last file. Throws WalError: `unexpectedEof` for a torn write,
   * `crcMismatch` or `malformed` for other damage, and `lost` for damage below the synced mark.
   */
  next(): boolean {
    for (;;) {
      const reader = this.#readers[this.#at];
      if (reader === undefined) return false;
      const word = reader.need(this.#offset, frameHeaderBytes);
      if (word !== 0 && word !== frameHeaderBytes) throw this.#cutShort(reader, "a length");
      if (word === 0 || isZero(reader.bytes, this.#offset - reader.start, word)) {
        // The end of this file, or its preallocated space.
        const isLast = this.#at === this.#readers.length - 1;
        if (isLast && this.#isBelowMark(reader)) throw this.#lost(reader, "the log ends");
        this.#at++;
        if (this.#at === this.#readers.length) return false;
        this.#offset = 0;
        continue;
      }
      this.#decode(reader);
      return true;
    }
  }

  /**
   * Call this after a crc record. It checks that the record continues the checksum chain, or starts the
   * chain if reading began in the middle of the log.
   */
  acceptCrc(): void {
    if (this.#crc !== 0 && this.recordCrc !== this.#crc) throw walErrors.crcMismatch();
    this.#crc = this.recordCrc;
  }

  #decode(reader: SegmentReader): void {
    const at = this.#offset - reader.start;
    const recordBytes = readRecordLength(reader.bytes, at);
    const padding = reader.bytes[at + 7]! >= 0x80 ? reader.bytes[at + 7]! & 7 : 0;
    if (recordBytes > reader.size - this.#offset - padding) {
      throw this.#cutShort(reader, "max entry size limit exceeded");
    }
    const whole = frameHeaderBytes + recordBytes + padding;
    if (reader.need(this.#offset, whole) < whole) throw this.#cutShort(reader, "a record");
    const start = this.#offset - reader.start + frameHeaderBytes;
    const parsed = this.#parse(reader.bytes, start, start + recordBytes);
    const sum = this.type === RecordType.crc ? this.#crc : this.#sum(reader);
    if (!parsed || (this.type !== RecordType.crc && sum !== this.recordCrc)) {
      throw this.#damaged(reader, { parsed, sum, length: recordBytes + padding });
    }
    this.#crc = sum;
    this.#offset += whole;
  }

  #sum(reader: SegmentReader): number {
    if (this.#skims && this.type === RecordType.entry && this.#isBelowMark(reader)) {
      return this.recordCrc;
    }
    return crc32c(this.#crc, this.bytes, this.start, this.end);
  }

  /** Returns false if bytes[start, end) is not a walpb.Record. */
  #parse(bytes: Uint8Array, start: number, end: number): boolean {
    this.bytes = bytes;
    this.type = 0;
    this.recordCrc = 0;
    this.start = end;
    this.end = end;
    try {
      for (let at = start; at < end;) {
        const tag = wire.longTag(bytes, at, end);
        const value = varintEnd(bytes, at);
        at = wire.skipField(bytes, value, end, tag);
        if (tag === 0x08) this.type = wire.readUint64(bytes, value, end);
        else if (tag === 0x10) this.recordCrc = wire.readUint32(bytes, value, end);
        else if (tag === 0x1a) {
          this.start = varintEnd(bytes, value);
          this.end = at;
        }
      }
      return true;
    } catch (error) {
      // A torn write can leave an unparsable record, so the caller decides whether this is damage.
      if (error instanceof MalformedError) return false;
      throw error;
    }
  }

  #damaged(
    reader: SegmentReader,
    frame: { parsed: boolean; sum: number; length: number },
  ): WalError {
    const isLast = this.#at === this.#readers.length - 1;
    const location = `in file '${nameOf(reader.file.path)}' at position: ${this.#offset}`;
    if (this.#isBelowMark(reader)) return this.#lost(reader, "a record is damaged");
    if (isLast && this.#isTorn(reader, frame.length)) {
      return new WalError("unexpectedEof", `unexpected EOF: ${location}`);
    }
    if (!frame.parsed) return new WalError("malformed", `wal: record is not valid: ${location}`);
    const expected = this.recordCrc.toString(16);
    const computed = frame.sum.toString(16);
    const sums = `expected: ${expected} computed: ${computed}`;
    return new WalError("crcMismatch", `walpb: crc mismatch: ${sums}: ${location}`);
  }

  #isBelowMark(reader: SegmentReader): boolean {
    const mark = this.#mark;
    return mark !== undefined && isBefore(nameOf(reader.file.path), this.#offset, mark);
  }

  #lost(reader: SegmentReader, what: string): WalError {
    const { segment, offset } = this.#mark!;
    return new WalError(
      "lost",
      `wal: ${what} in file '${reader.file.path}' at offset ${this.#offset}, although everything up to ` +
        `${segment}:${offset} was synced: the disk lost acknowledged writes. Restore this member ` +
        "from a snapshot, or remove it from its cluster and add it again; to continue with the remaining data, " +
        "remove *.mark.tmp from the same directory",
    );
  }

  /**
   * Returns true if a crash explains the unreadable record. An all-zero sector inside it was never
   * written. Zeros from the middle of a sector on, with nothing after the record, mean that a write
   * failed midway. etcd rejects such a log, but our synced mark shows that the record was never
   * acknowledged.
   */
  #isTorn(reader: SegmentReader, length: number): boolean {
    if (this.#endsInZeros(reader, length)) return true;
    const { bytes } = reader;
    const start = this.#offset - reader.start + frameHeaderBytes;
    let position = this.#offset + frameHeaderBytes;
    let at = start;
    const end = start + length;
    while (at < end) {
      const piece = Math.min(sectorBytes - (position % sectorBytes), end - at);
      if (isZero(bytes, at, piece)) return true;
      at += piece;
      position += piece;
    }
    return false;
  }

  #endsInZeros(reader: SegmentReader, length: number): boolean {
    if (this.#mark?.segment !== nameOf(reader.file.path)) return false;
    const behind = this.#offset + frameHeaderBytes + length;
    const there = reader.need(this.#offset, frameHeaderBytes + length + frameHeaderBytes);
    const end = this.#offset - reader.start + there;
    const cut = Math.max(0, behind - zerosMin - reader.start);
    return isZero(reader.bytes, cut, end - cut);
  }

  #cutShort(reader: SegmentReader, what: string): WalError {
    if (this.#isBelowMark(reader)) return this.#lost(reader, what);
    const name = nameOf(reader.file.path);
    const where = `when reading "${name}", offset(${this.#offset}), fileSize(${reader.size})`;
    return new WalError("unexpectedEof", `unexpected EOF: [wal] ${what} ${where}`);
  }
}

/** The low 56 bits of the length word. */
function readRecordLength(bytes: Uint8Array, at: number): number {
  const low = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
  const high = bytes[at + 4]! | (bytes[at + 5]! << 8) | (bytes[at + 6]! << 16);
  return high * 0x1_0000_0000 + (low >>> 0);
}

function isZero(bytes: Uint8Array, start: number, length: number): boolean {
  for (let at = start; at < start + length; at++) if (bytes[at] !== 0) return false;
  return true;
}

const nameOf = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

const windowBytes = 1024 * 1024;

/** A moving window over one file. Its buffers are never reused, so views into them stay valid. */
class SegmentReader {
  readonly file: DiskFile;
  readonly size: number;
  /** The current window: file bytes [start, start + bytes.length). */
  bytes: Uint8Array = new Uint8Array(0);
  start = 0;

  constructor(file: DiskFile, size = file.size()) {
    this.file = file;
    this.size = size;
  }

  /**
   * Makes [position, position + length) available where the file has it. Returns how many of these
   * bytes there are; they begin at bytes[position - start].
   */
  need(position: number, length: number): number {
    const missing = position + length > this.start + this.bytes.length;
    if (position < this.start || missing) this.#move(position, length);
    return Math.min(length, Math.max(0, this.start + this.bytes.length - position));
  }

  #move(position: number, length: number): void {
    const left = Math.max(0, this.size - position);
    const window = new Uint8Array(Math.min(left, Math.max(windowBytes, length)));
    const read = this.file.readInto(window, 0, window.length, position);
    this.bytes = read === window.length ? window : window.subarray(0, read);
    this.start = position;
  }
}
