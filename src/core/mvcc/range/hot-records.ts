// A cache for the records that large ranges read repeatedly, already encoded as fields of a
// response. Keys that change at random have their records scattered over bucket `key`, and finding
// one there costs ten times as much as copying it.
import { writeCount } from "../../../base/index.ts";
import { CopyMemory } from "./copy-memory.ts";

/** The size of the staging area below the ring, where fields are assembled before they are written. */
export const stageBytes = 1 << 16;
/**
 * The capacity of the ring, which evicts its oldest fields. Ring and staging area add up to a power of
 * two.
 */
const bytesMax = (32 << 20) - stageBytes;
/** A longer field is not kept. */
const fieldBytesMax = 1 << 14;
/**
 * The lookup table is two-way set-associative. Each set holds two revisions and their positions.
 */
const setsMax = 1 << 16;
const setNumbers = 4;
/** A revision below these limits is packed into one number. */
const mainMax = 2 ** 43;
const subMax = 1024;
/** Special positions: the revision is unknown, or it was requested once. */
const unknown = 0;
const seenOnce = -1;

/**
 * A ring buffer of fields, by revision. A record is cached the second time it is offered, so a single
 * list does not fill the cache. Records never change, so no invalidation is needed.
 */
export class HotRecords {
  /** The staging area, followed by the ring. */
  readonly memory = new CopyMemory();
  readonly #tag: number;
  readonly #bytesMax: number;
  readonly #sets = new Float64Array(setsMax * setNumbers);
  /** The position of the next field. It starts at 1 and does not wrap around. */
  #head = 1;

  constructor(tag: number, limit = bytesMax) {
    this.#tag = tag;
    this.#bytesMax = limit;
  }

  /** The position of a record's field; 0 or less when it is not kept. */
  find(main: number, sub: number): number {
    if (sub >= subMax) return unknown;
    const name = main * subMax + sub;
    const at = setOf(main, sub);
    const sets = this.#sets;
    if (sets[at] === name) return sets[at + 1]!;
    return sets[at + 2] === name ? sets[at + 3]! : unknown;
  }

  /** Returns the offset in `memory` of the field at a position, or 0 if it was overwritten. */
  startOf(position: number): number {
    if (position <= 0 || position < this.#head - this.#bytesMax) return 0;
    return stageBytes + ((position - 1) % this.#bytesMax);
  }

  /** Returns the length of the field at `start`. */
  lengthAt(start: number): number {
    const { bytes } = this.memory;
    let at = start + 1;
    let length = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = bytes[at++]!;
      length |= (byte & 0x7f) << shift;
      if (byte < 0x80) return at - start + length;
    }
  }

  /** Offers bytes[from, to) as the record of a revision that `find` missed. */
  offer(main: number, sub: number, bytes: Uint8Array, from: number, to: number): void {
    if (main >= mainMax || sub >= subMax || to - from > fieldBytesMax) return;
    const name = main * subMax + sub;
    const at = setOf(main, sub);
    const sets = this.#sets;
    if (sets[at] === name) sets[at + 1] = this.#keep(bytes, from, to);
    else if (sets[at + 2] === name) sets[at + 3] = this.#keep(bytes, from, to);
    else {
      sets[at + 2] = sets[at]!;
      sets[at + 3] = sets[at + 1]!;
      sets[at] = name;
      sets[at + 1] = seenOnce;
    }
  }

  #keep(bytes: Uint8Array, from: number, to: number): number {
    const needed = to - from + 4;
    const inRing = (this.#head - 1) % this.#bytesMax;
    // A field is contiguous, so skip the end of the ring if it is too short.
    if (inRing + needed > this.#bytesMax) this.#head += this.#bytesMax - inRing;
    const position = this.#head;
    const start = stageBytes + ((position - 1) % this.#bytesMax);
    const { memory } = this;
    memory.ensure(start + needed);
    const held = memory.bytes;
    held[start] = this.#tag;
    const body = writeCount(to - from, held, start + 1);
    held.set(bytes.subarray(from, to), body);
    this.#head = position + (body - start) + (to - from);
    return position;
  }
}

/**
 * Returns the offset of the cache set for a revision. Consecutive revisions get consecutive sets,
 * and the sub-revisions of one transaction are spread over other sets.
 */
function setOf(main: number, sub: number): number {
  return ((main + Math.imul(sub, 40503)) & (setsMax - 1)) * setNumbers;
}
