import { assert, emptyBytes, sizeCount, writeCount } from "../../../base/index.ts";

/** Free space in front of a message, so that a header and a frame can be added without a copy. */
export const headroomBytes = 64;

const poolBytes = 1 << 16;
/** Larger buffers are not taken from the pool. */
const pooledBytesMax = poolBytes / 16;
/** Below this many bytes a loop is quicker than a view and `set` (bench/parts/mvcc.ts). */
const loopBytesMax = 24;
let pool: Uint8Array = new Uint8Array(0);
let poolUsed = 0;

// Released buffers of large messages are reused. New ones count as external memory, and every few dozen
// megabytes of that trigger a full garbage collection.
const spareBytesMax = 8 << 20;
const sparesBytesMax = 24 << 20;
const spares: Uint8Array[] = [];
let sparesBytes = 0;

/**
 * Returns a spare buffer or a new one. A spare larger than `bytesMax` is not used, because it would
 * hold memory that its user is not charged for.
 */
function largeBuffer(bytes: number, bytesMax = Infinity): Uint8Array {
  const at = spares.findIndex(({ length }) => length >= bytes && length <= bytesMax);
  if (at >= 0) return takeSpare(at);
  // Round the size up, so that messages of nearly the same length can reuse each other's buffers.
  return new Uint8Array(bytes <= poolBytes ? bytes : Math.ceil(bytes / poolBytes) * poolBytes);
}

function takeSpare(at: number): Uint8Array {
  const spare = spares.splice(at, 1)[0]!;
  sparesBytes -= spare.length;
  return spare;
}

/** Leaves the released buffers to the garbage collector. */
export function dropSpareBuffers(): void {
  spares.length = 0;
  sparesBytes = 0;
}

function giveBack(buffer: Uint8Array): void {
  const { length } = buffer;
  if (length <= poolBytes || length > spareBytesMax) return;
  while (sparesBytes + length > sparesBytesMax) takeSpare(0);
  spares.push(buffer);
  sparesBytes += length;
}

/** Reserves bytes in `pool` and returns their offset. */
function takeFromPool(bytes: number): number {
  // A typed array silently drops writes at a fractional offset.
  assert(Number.isInteger(bytes), "bytes are whole");
  if (poolUsed + bytes > pool.length) {
    pool = new Uint8Array(poolBytes);
    poolUsed = 0;
  }
  const at = poolUsed;
  poolUsed += bytes;
  return at;
}

/**
 * A buffer that grows as one message is written into it. Its memory is reused only after `release`.
 */
export class ByteWriter {
  buffer: Uint8Array;
  /** The message is buffer[start, at). */
  start: number;
  at: number;
  #end: number;

  constructor(bytesExpected: number) {
    const bytes = headroomBytes + bytesExpected;
    const isPooled = bytes <= pooledBytesMax;
    const origin = isPooled ? takeFromPool(bytes) : 0;
    this.buffer = isPooled ? pool : largeBuffer(bytes, 2 * bytes + poolBytes);
    this.start = origin + headroomBytes;
    this.at = this.start;
    this.#end = origin + bytes;
  }

  /** Bytes written. */
  get length(): number {
    return this.at - this.start;
  }

  /** Makes sure that `bytes` more can be written. */
  ensure(bytes: number): void {
    if (this.at + bytes > this.#end) this.#grow(bytes);
  }

  #grow(bytes: number): void {
    const origin = this.start - headroomBytes;
    const used = this.at - origin;
    const wanted = Math.max(used + bytes, (this.#end - origin) * 2);
    const isPooled = wanted <= pooledBytesMax;
    const to = isPooled ? takeFromPool(wanted) : 0;
    const grown = isPooled ? pool : largeBuffer(wanted);
    grown.set(this.buffer.subarray(this.start, this.at), to + headroomBytes);
    this.buffer = grown;
    this.start = to + headroomBytes;
    this.at = to + used;
    this.#end = isPooled ? to + wanted : grown.length;
  }

  /** Returns the buffer to the pool. The writer and all views of it become invalid. */
  release(): void {
    // Give the space back to the pool, so that consecutive short responses reuse memory that is in
    // the CPU cache.
    if (this.buffer === pool && this.#end === poolUsed) poolUsed = this.start - headroomBytes;
    else giveBack(this.buffer);
    this.buffer = emptyBytes;
    this.start = 0;
    this.at = 0;
    this.#end = 0;
  }

  byte(value: number): void {
    this.ensure(1);
    this.buffer[this.at++] = value;
  }

  /** Writes a varint field with a one-byte tag. As in proto3, a value of 0 is omitted. */
  countField(tag: number, value: number): void {
    if (value === 0) return;
    this.ensure(12);
    this.buffer[this.at] = tag;
    this.at = writeCount(value, this.buffer, this.at + 1);
  }

  /** Writes from[start, end) as a length-delimited field with a one-byte tag. */
  bytesField(tag: number, from: Uint8Array, start: number, end: number): void {
    const length = end - start;
    this.ensure(length + 6);
    const { buffer } = this;
    buffer[this.at] = tag;
    this.at = writeCount(length, buffer, this.at + 1);
    this.bytes(from, start, end);
  }

  bytes(from: Uint8Array, start: number, end: number): void {
    const length = end - start;
    this.ensure(length);
    const { buffer, at } = this;
    if (length > loopBytesMax) buffer.set(from.subarray(start, end), at);
    else for (let index = 0; index < length; index++) buffer[at + index] = from[start + index]!;
    this.at = at + length;
  }

  /** Begins a nested message. Pass the result to `endMessage`. */
  beginMessage(tag: number): number {
    this.ensure(2);
    this.buffer[this.at] = tag;
    this.at += 2;
    return this.length;
  }

  /** Writes the length of a nested message, and moves its body if the length needs more bytes. */
  endMessage(begun: number): void {
    const length = this.length - begun;
    const more = sizeCount(length) - 1;
    this.ensure(more);
    const start = this.start + begun;
    if (more > 0) {
      this.buffer.copyWithin(start + more, start, this.at);
      this.at += more;
    }
    writeCount(length, this.buffer, start - 1);
  }
}
