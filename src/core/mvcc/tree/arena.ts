import { assert } from "../../../base/index.ts";

/** An offset in the arena, in units of 8 bytes; 0 is null. */
export type Ref = number;

const chunkShift = 17;
/** Units in an ordinary chunk: 2^17 of 8 bytes are 1 MiB. */
export const chunkUnits = 1 << chunkShift;
export const chunkMask = chunkUnits - 1;
const smallUnitsMax = 512;
/**
 * Blocks up to this size are not rounded up. The blocks of a checkpoint have their exact size, so
 * they must all be below this limit.
 */
const exactUnitsMax = 16_384;

/**
 * Returns a block's size in units. A free block can be reused only for the same size, so very large
 * blocks are rounded up to one of eight sizes per power of two.
 */
function unitsOf(byteLength: number): number {
  const units = (byteLength + 7) >>> 3;
  if (units <= exactUnitsMax) return units;
  const step = 1 << (28 - Math.clz32(units));
  return Math.ceil(units / step) * step;
}

/**
 * Off-heap memory for the index, so that the garbage collector sees only a few typed arrays. Blocks
 * never move, so a ref stays valid until it is freed. A 32-bit ref can address 32 GiB.
 */
export class Arena {
  /** Each chunk viewed as bytes, as 32-bit words and as doubles. */
  readonly bytes: Uint8Array[] = [];
  readonly words: Uint32Array[] = [];
  readonly doubles: Float64Array[] = [];
  /** First free block of each size in units; a free block begins with the next one's ref. */
  readonly #free = new Uint32Array(smallUnitsMax + 1);
  readonly #freeLarge = new Map<number, Ref[]>();
  #open = -1;
  #next = chunkUnits;
  #usedBytes = 0;

  /** Bytes in blocks that are not free. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  /**
   * Takes over whole chunks. The arena must be empty. A chunk's first word is its number of used
   * units.
   */
  adopt(chunks: readonly Uint8Array[]): void {
    assert(this.bytes.length === 0, "an arena is filled once");
    for (const chunk of chunks) {
      assert(chunk.length === chunkUnits * 8, "a chunk is a whole one", chunk.length);
      const { buffer, byteOffset, length } = chunk;
      this.bytes.push(chunk);
      const words = new Uint32Array(buffer, byteOffset, length >>> 2);
      this.words.push(words);
      this.doubles.push(new Float64Array(buffer, byteOffset, length >>> 3));
      this.#usedBytes += words[0]! * 8;
    }
    this.#open = chunks.length - 1;
    this.#next = this.words.at(-1)![0]!;
  }

  /** A block of at least `byteLength` bytes, its content undefined. */
  allocate(byteLength: number): Ref {
    const units = unitsOf(byteLength);
    this.#usedBytes += units * 8;
    if (units > smallUnitsMax) return this.#allocateLarge(units);
    const free = this.#free[units]!;
    if (free !== 0) {
      this.#free[units] = this.words[free >>> chunkShift]![(free & chunkMask) << 1]!;
      return free;
    }
    if (this.#next + units > chunkUnits) this.#openChunk();
    const ref = ((this.#open << chunkShift) | this.#next) >>> 0;
    this.#next += units;
    return ref;
  }

  /** Gives a block back; `byteLength` is what it was allocated with. */
  free(ref: Ref, byteLength: number): void {
    assert(ref !== 0, "a freed block exists");
    const units = unitsOf(byteLength);
    this.#usedBytes -= units * 8;
    if (units <= smallUnitsMax) {
      this.words[ref >>> chunkShift]![(ref & chunkMask) << 1] = this.#free[units]!;
      this.#free[units] = ref;
      return;
    }
    const others = this.#freeLarge.get(units);
    if (others === undefined) this.#freeLarge.set(units, [ref]);
    else others.push(ref);
  }

  #allocateLarge(units: number): Ref {
    const others = this.#freeLarge.get(units);
    const free = others?.pop();
    if (free !== undefined) return free;
    // A block with a chunk of its own must not get the first one, where ref 0 is null.
    if (this.bytes.length === 0) this.#openChunk();
    if (units >= chunkUnits / 4) return (this.#addChunk(units) << chunkShift) >>> 0;
    if (this.#next + units > chunkUnits) this.#openChunk();
    const ref = ((this.#open << chunkShift) | this.#next) >>> 0;
    this.#next += units;
    return ref;
  }

  #openChunk(): void {
    // The rest of the open chunk can still be used for small blocks.
    const left = Math.min(chunkUnits - this.#next, smallUnitsMax);
    if (this.#open >= 0 && left > 0) {
      const ref = ((this.#open << chunkShift) | this.#next) >>> 0;
      this.words[this.#open]![this.#next << 1] = this.#free[left]!;
      this.#free[left] = ref;
    }
    this.#open = this.#addChunk(chunkUnits);
    // Ref 0 is null, so the first unit of the first chunk is never allocated.
    this.#next = this.#open === 0 ? 1 : 0;
  }

  #addChunk(units: number): number {
    const buffer = new ArrayBuffer((units === chunkUnits ? units : units + 1) * 8);
    const chunk = this.bytes.length;
    assert(chunk < 1 << 15, "the index fits into 32 GiB", chunk);
    this.bytes.push(new Uint8Array(buffer));
    this.words.push(new Uint32Array(buffer));
    this.doubles.push(new Float64Array(buffer));
    return chunk;
  }
}

/** The chunk a ref points into. */
export const chunkOf = (ref: Ref): number => ref >>> chunkShift;
