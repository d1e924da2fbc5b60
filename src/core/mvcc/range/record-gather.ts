// Reads the records of many keys. A response needs them in key order, but they are stored in
// revision order, so reading them one by one would search the tree from its root for each key.
//
// This collects a batch of revisions, each in a "slot", and then picks one of three ways:
// - If the revisions ascend and are close together, it reads them in key order with one cursor.
// - If they are close together but out of order, it reads them in revision order into a buffer (it
//   "holds" them), and writes them from there in key order.
// - If they are scattered, it takes as many as it can from the cache in hot-records.ts.
import { writeCount } from "../../../base/index.ts";
import { type RecordCursor, RecordRun } from "../backend.ts";
import type { Pins, RecordBytes } from "../compaction/pins.ts";
import type { ByteWriter } from "../record/byte-writer.ts";
import { assertKeyOf } from "../record/record-key.ts";
import type { ReadView } from "./read-view.ts";
import type { Ref, TreeIndex } from "../tree/index.ts";
import { CopyMemory } from "./copy-memory.ts";
import { HotWriter } from "./hot-writer.ts";

/** Fewer keys than this are quicker read one by one. */
export const gatherKeysMin = 32;
/** Keys read together. */
export const gatherKeysMax = 8192;

/** Revisions further apart than this on average share no pages, so they are read in key order. */
const spreadMax = 16;
/** Most bytes of records buffered before they are written in key order. */
const heldBytesMax = 4 << 20;
/** The size of the staging area in which fields are assembled before they are written. */
const fieldsBytes = 1 << 16;
/** A longer record goes to the writer alone. */
const fieldBytesMax = fieldsBytes / 4;
/** A tag of one byte and a length. */
const fieldHeadBytes = 4;
/**
 * If revisions are further apart than this on average, the hot record cache is faster than pages.
 */
const denseMax = 2;
/** If the next revision is at most this far ahead, scanning to it is faster than a search. */
const nearMax = 32;
/**
 * Records longer than this are not scanned over. Few fit on a page, so that would read needless
 * pages.
 */
const passedBytesMax = 2048;
/** If the next revision is at most this far ahead, stepping the cursor is faster than a search. */
const stepsMax = 2;

/** Collects revisions, then writes their records as fields, in the order they were added. */
export class RecordGather {
  count = 0;
  readonly #tag: number;
  readonly #cursor: RecordCursor;
  readonly #pins: Pins;
  readonly #index: TreeIndex;
  /** What `#seek` has found: the cursor, or a record that is kept for a pin. */
  #record: RecordBytes;
  readonly #mains = new Float64Array(gatherKeysMax);
  readonly #subs = new Float64Array(gatherKeysMax);
  readonly #entries = new Float64Array(gatherKeysMax);
  /** Indexed by distance from the lowest revision: the last position added for it, plus one. */
  #slots = new Int32Array(0);
  /** The slot, plus one, that was added before with the same revision. */
  readonly #same = new Int32Array(gatherKeysMax);
  /** Sort keys within one revision: sub revision times gatherKeysMax, plus the position. */
  readonly #order = new Float64Array(gatherKeysMax);
  /** Slots in the order of their revisions. */
  readonly #sorted = new Int32Array(gatherKeysMax);
  readonly #run = new RecordRun();
  /** Which of the run's records are wanted. */
  readonly #wanted = new Int32Array(RecordRun.countMax);
  readonly #starts = new Int32Array(gatherKeysMax);
  readonly #ends = new Int32Array(gatherKeysMax);
  /**
   * The staging area for fields, followed by the buffered records in revision order, up to
   * `#heldEnd`.
   */
  readonly #memory = new CopyMemory();
  #heldEnd = fieldsBytes;
  /** Size of the records that were examined but not held. */
  #longBytes = 0;
  #least = 0;
  #most = 0;
  #ascends = true;
  readonly #hot: HotWriter;

  constructor({ backend, pins, index }: ReadView, tag: number) {
    this.#record = this.#cursor = backend.records.borrowingCursor();
    this.#pins = pins;
    this.#index = index;
    this.#tag = tag;
    this.#hot = new HotWriter(tag, gatherKeysMax);
  }

  /** Discards what was added, after a range has failed. */
  clear(): void {
    this.count = 0;
    this.#ascends = true;
  }

  /** `entry` is the key's index entry, which `entryOf` returns later. */
  add(main: number, sub: number, entry: Ref): void {
    const at = this.count++;
    this.#entries[at] = entry;
    if (at === 0) this.#least = this.#most = main;
    else if (main < this.#mains[at - 1]!) this.#ascends = false;
    if (main < this.#least) this.#least = main;
    if (main > this.#most) this.#most = main;
    this.#mains[at] = main;
    this.#subs[at] = sub;
  }

  /** Returns the index entry at a slot. It is valid until more records are added. */
  entryOf(slot: number): Ref {
    return this.#entries[slot]!;
  }

  /**
   * Writes the records, starts over, and returns how many it wrote. It stops early once the writer
   * reaches `lengthMax`, overshooting by at most a few megabytes.
   */
  writeTo(writer: ByteWriter, lengthMax = Infinity): number {
    const { count } = this;
    const span = this.#most - this.#least;
    const asTheyCome = this.#ascends || span >= count * spreadMax;
    this.clear();
    if (span < count * denseMax) {
      if (asTheyCome || !this.#hold(count)) return this.#writeAsTheyCome(count, writer, lengthMax);
      this.#writeHeld(count, writer, false);
      return count;
    }
    const missing = this.#hot.find(this.#mains, this.#subs, count);
    // If many records are not cached, reading them in revision order is faster.
    if (asTheyCome || missing * 2 <= count) return this.#writeHot(count, writer, lengthMax);
    if (!this.#hold(count)) return this.#writeAsTheyCome(count, writer, lengthMax);
    this.#writeHeld(count, writer, true);
    return count;
  }

  /** Writes in key order: cached records from the cache, and the others from the backend. */
  #writeHot(count: number, writer: ByteWriter, lengthMax: number): number {
    const hot = this.#hot;
    let isPositioned = false;
    for (let at = 0; at < count; at++) {
      if (writer.length + hot.waitingBytes >= lengthMax) {
        hot.flush(writer);
        return at;
      }
      if (hot.write(at, writer)) continue;
      hot.flush(writer);
      const isNear = this.#seek(at, isPositioned);
      isPositioned = true;
      const { buffer, start, end } = this.#record;
      this.#writeChecked(at, this.#record, writer);
      if (!isNear) hot.offer(this.#mains[at]!, this.#subs[at]!, buffer, start, end);
    }
    hot.flush(writer);
    return count;
  }

  #writeAsTheyCome(count: number, writer: ByteWriter, lengthMax: number): number {
    for (let at = 0; at < count; at++) {
      if (writer.length >= lengthMax) return at;
      this.#seek(at, at > 0);
      this.#writeChecked(at, this.#record, writer);
    }
    return count;
  }

  /** Writes what `#hold` has read, in the order of the keys. */
  #writeHeld(count: number, writer: ByteWriter, areHot: boolean): void {
    const memory = this.#memory;
    const { bytes } = memory;
    let filled = 0;
    for (let at = 0; at < count; at++) {
      const start = this.#starts[at]!;
      const length = this.#ends[at]! - start;
      const isShort = start !== 0 && length <= fieldBytesMax;
      if (!isShort || filled + fieldHeadBytes + length > fieldsBytes) {
        writer.bytes(bytes, 0, filled);
        filled = 0;
      }
      if (!isShort) {
        this.#writeLong(at, bytes, writer);
        continue;
      }
      assertKeyOf(this.#index, this.#entries[at]!, bytes, start, start + length);
      bytes[filled] = this.#tag;
      filled = writeCount(length, bytes, filled + 1);
      memory.copy(filled, start, length);
      filled += length;
      if (areHot) {
        this.#hot.offer(this.#mains[at]!, this.#subs[at]!, bytes, start, start + length);
      }
    }
    writer.bytes(bytes, 0, filled);
  }

  #writeChecked(at: number, { buffer, start, end }: RecordBytes, writer: ByteWriter): void {
    assertKeyOf(this.#index, this.#entries[at]!, buffer, start, end);
    writer.bytesField(this.#tag, buffer, start, end);
  }

  #writeLong(at: number, held: Uint8Array, writer: ByteWriter): void {
    const start = this.#starts[at]!;
    if (start !== 0)
      return this.#writeChecked(at, { buffer: held, start, end: this.#ends[at]! }, writer);
    // This record is not buffered.
    this.#seek(at, false);
    this.#writeChecked(at, this.#record, writer);
  }

  /**
   * Buffers the records in revision order, at `#starts` (0 if not held) and `#ends`. Returns false if
   * they are so long that reading them twice costs more than the order saves.
   */
  #hold(count: number): boolean {
    this.#sort(count);
    this.#heldEnd = fieldsBytes;
    this.#longBytes = 0;
    const cursor = this.#cursor;
    for (let at = 0; at < count;) {
      this.#seek(this.#sorted[at]!, false);
      if (this.#record !== cursor) {
        this.#starts[this.#sorted[at++]!] = 0;
        continue;
      }
      let before: number;
      // Stop scanning at a run that has no wanted record, because one revision may have thousands
      // of records.
      do {
        before = at;
        cursor.takeRun(this.#run);
        at = this.#holdFromRun(at, count);
        if (this.#longBytes > heldBytesMax) return false;
      } while (at > before && at < count && this.#isNear(this.#sorted[at]!) && cursor.next());
    }
    return true;
  }

  /** Whether a slot's record lies shortly after the current run. */
  #isNear(slot: number): boolean {
    const { mains, count, starts, ends } = this.#run;
    if (ends[0]! - starts[0]! > passedBytesMax) return false;
    const distance = this.#mains[slot]! - mains[count - 1]!;
    return distance >= 0 && distance <= nearMax;
  }

  /** Copies the run's wanted records, from `#sorted[at]` on. Returns the next index in `#sorted`. */
  #holdFromRun(at: number, countSorted: number): number {
    const { mains, subs, starts, ends, count } = this.#run;
    const from = at;
    let wanted = 0;
    let bytes = 0;
    for (let index = 0; index < count && at < countSorted; index++) {
      const slot = this.#sorted[at]!;
      if (mains[index] !== this.#mains[slot] || subs[index] !== this.#subs[slot]) continue;
      this.#wanted[wanted++] = index;
      bytes += ends[index]! - starts[index]!;
      at++;
    }
    if (wanted === 0) return at;
    if (bytes > wanted * fieldBytesMax) {
      // Long records are not buffered, so that they are copied only once.
      this.#longBytes += bytes;
      for (let slot = from; slot < at; slot++) this.#starts[this.#sorted[slot]!] = 0;
      return at;
    }
    const first = starts[this.#wanted[0]!]!;
    const last = ends[this.#wanted[wanted - 1]!]!;
    // One copy that includes the gaps is faster than many small ones.
    if (last - first <= 2 * bytes) this.#holdBlock(from, wanted, first, last);
    else for (let index = 0; index < wanted; index++) this.#holdOne(from + index, index);
    return at;
  }

  #holdBlock(from: number, wanted: number, first: number, last: number): void {
    const { starts, ends, buffer } = this.#run;
    const offset = this.#heldEnd - first;
    const fits = this.#copy(buffer, first, last);
    for (let index = 0; index < wanted; index++) {
      const slot = this.#sorted[from + index]!;
      const at = this.#wanted[index]!;
      this.#starts[slot] = fits ? starts[at]! + offset : 0;
      this.#ends[slot] = ends[at]! + offset;
    }
  }

  #holdOne(from: number, index: number): void {
    const at = this.#wanted[index]!;
    const { starts, ends, buffer } = this.#run;
    const slot = this.#sorted[from]!;
    const start = this.#heldEnd;
    const fits = this.#copy(buffer, starts[at]!, ends[at]!);
    this.#starts[slot] = fits ? start : 0;
    this.#ends[slot] = this.#heldEnd;
  }

  /** Appends buffer[start, end) to what is held, unless that would be too much. */
  #copy(buffer: Uint8Array, start: number, end: number): boolean {
    const heldEnd = this.#heldEnd + end - start;
    if (heldEnd > heldBytesMax) {
      this.#longBytes += end - start;
      return false;
    }
    const memory = this.#memory;
    memory.ensure(heldEnd);
    memory.bytes.set(buffer.subarray(start, end), this.#heldEnd);
    this.#heldEnd = heldEnd;
    return true;
  }

  /** Fills `#sorted`. */
  #sort(count: number): void {
    const span = this.#most - this.#least + 1;
    if (this.#slots.length < span) this.#slots = new Int32Array(2 * span);
    const slots = this.#slots;
    slots.fill(0, 0, span);
    for (let at = 0; at < count; at++) {
      const distance = this.#mains[at]! - this.#least;
      this.#same[at] = slots[distance]!;
      slots[distance] = at + 1;
    }
    let sorted = 0;
    for (let distance = 0; distance < span; distance++) {
      const slot = slots[distance]!;
      if (slot === 0) continue;
      if (this.#same[slot - 1] === 0) this.#sorted[sorted++] = slot - 1;
      else sorted = this.#sortRevision(slot, sorted);
    }
  }

  /**
   * Sorts the slots of one main revision by sub revision. A transaction has few enough operations
   * that the packed numbers in `#order` are exact.
   */
  #sortRevision(first: number, sorted: number): number {
    let count = 0;
    for (let slot = first; slot !== 0; slot = this.#same[slot - 1]!) {
      this.#order[count++] = this.#subs[slot - 1]! * gatherKeysMax + slot - 1;
    }
    const order = this.#order.subarray(0, count).sort();
    for (let turn = 0; turn < count; turn++) this.#sorted[sorted++] = order[turn]! % gatherKeysMax;
    return sorted;
  }

  /** Moves the cursor to a record. Returns true if it was near enough to step there without a search. */
  #seek(at: number, isPositioned: boolean): boolean {
    const cursor = this.#cursor;
    const main = this.#mains[at]!;
    const sub = this.#subs[at]!;
    if (isPositioned && this.#record === cursor) {
      const distance = main - cursor.main;
      if (distance >= 0 && distance <= stepsMax) {
        for (let step = 0; step < stepsMax && cursor.next(); step++) {
          if (cursor.main === main && cursor.sub === sub) return true;
          if (cursor.main > main) break;
        }
      }
    }
    this.#record = this.#pins.seek(cursor, main, sub);
    return false;
  }
}
