import type { ByteWriter } from "../record/byte-writer.ts";
import { HotRecords, stageBytes } from "./hot-records.ts";

/** Longer runs of fields go straight to the writer. Shorter ones are staged and written together. */
const stagedBytesMax = 2048;

/**
 * Writes records from the cache of hot records. Fields that are adjacent in the cache are copied in one
 * piece, which is common when a list is read again unchanged.
 */
export class HotWriter {
  readonly #hot: HotRecords;
  /** The position of each record's field. */
  readonly #positions: Float64Array;
  /** The next run of fields to copy from the ring. */
  #runStart = 0;
  #runEnd = 0;
  #staged = 0;

  constructor(tag: number, slotsMax: number) {
    this.#hot = new HotRecords(tag);
    this.#positions = new Float64Array(slotsMax);
  }

  /** Looks up the records of `count` revisions, and returns how many are missing. */
  find(mains: Float64Array, subs: Float64Array, count: number): number {
    let missing = 0;
    for (let at = 0; at < count; at++) {
      const position = this.#hot.find(mains[at]!, subs[at]!);
      this.#positions[at] = position;
      if (position <= 0) missing++;
    }
    return missing;
  }

  /** Queues a slot's field for `flush`. Returns false if it is not cached. */
  write(slot: number, writer: ByteWriter): boolean {
    const hot = this.#hot;
    // A record that was found may have been evicted since.
    const start = hot.startOf(this.#positions[slot]!);
    if (start === 0) return false;
    if (start !== this.#runEnd) {
      this.#endRun(writer);
      this.#runStart = start;
    }
    this.#runEnd = start + hot.lengthAt(start);
    return true;
  }

  /** Bytes that `flush` will write. */
  get waitingBytes(): number {
    return this.#runEnd - this.#runStart + this.#staged;
  }

  /** Must be called before anything else is written or offered. */
  flush(writer: ByteWriter): void {
    this.#endRun(writer);
    this.#runStart = 0;
    this.#runEnd = 0;
    this.#endStage(writer);
  }

  /** Offers the cache a record that it missed. */
  offer(main: number, sub: number, bytes: Uint8Array, start: number, end: number): void {
    this.#hot.offer(main, sub, bytes, start, end);
  }

  #endRun(writer: ByteWriter): void {
    const { memory } = this.#hot;
    const length = this.#runEnd - this.#runStart;
    if (length === 0) return;
    if (length > stagedBytesMax || this.#staged + length > stageBytes) this.#endStage(writer);
    if (length > stagedBytesMax) {
      writer.bytes(memory.bytes, this.#runStart, this.#runEnd);
      return;
    }
    memory.copy(this.#staged, this.#runStart, length);
    this.#staged += length;
  }

  #endStage(writer: ByteWriter): void {
    if (this.#staged === 0) return;
    writer.bytes(this.#hot.memory.bytes, 0, this.#staged);
    this.#staged = 0;
  }
}
