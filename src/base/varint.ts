// Varints (LEB128), as protobuf uses them. The readers here trust their input;
// core/proto and io/wal check bytes that come from outside.
const two32 = 4_294_967_296;

/** Returns the size of `value` as a varint. */
export function sizeCount(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x20_0000) return 3;
  if (value < 0x1000_0000) return 4;
  let size = 5;
  for (let rest = value / 0x8_0000_0000; rest >= 1; rest /= 128) size++;
  return size;
}

/** Writes a value below 2^53, and returns the position after it. */
export function writeCount(value: number, target: Uint8Array, start: number): number {
  let at = start;
  let rest = value;
  while (rest >= two32) {
    target[at++] = (rest & 127) | 128;
    rest = Math.floor(rest / 128);
  }
  return writeUint32(rest, target, at);
}

/** Like `writeCount`, for values below 2^32. */
export function writeUint32(value: number, target: Uint8Array, start: number): number {
  let rest = value;
  let at = start;
  while (rest > 127) {
    target[at++] = (rest & 127) | 128;
    rest >>>= 7;
  }
  target[at++] = rest;
  return at;
}

/** Returns the size of a 64-bit id as a varint. */
export function sizeId(id: bigint): number {
  let size = 1;
  for (let rest = id >> 7n; rest > 0n; rest >>= 7n) size++;
  return size;
}

export function writeId(id: bigint, target: Uint8Array, start: number): number {
  let at = start;
  let rest = id;
  for (; rest > 127n; rest >>= 7n) target[at++] = Number(rest & 127n) | 128;
  target[at++] = Number(rest);
  return at;
}

/** Returns a varint in new bytes. A negative value takes ten, as its 64-bit two's complement. */
export function encodeVarint(value: number | bigint): Uint8Array {
  const bits = BigInt.asUintN(64, BigInt(value));
  const bytes = new Uint8Array(sizeId(bits));
  writeId(bits, bytes, 0);
  return bytes;
}

/** Returns the position after the varint that begins at `start`. */
export function varintEnd(bytes: Uint8Array, start: number): number {
  let at = start;
  while (bytes[at]! >= 128) at++;
  return at + 1;
}

/** Reads a varint that is below 2^53. */
export function readCount(bytes: Uint8Array, start: number): number {
  let at = start;
  let byte = bytes[at++]!;
  if (byte < 128) return byte;
  let value = byte & 127;
  // A read past the end gives undefined, which ends the loop.
  for (let scale = 128; byte >= 128; scale *= 128) {
    byte = bytes[at++]!;
    value += (byte & 127) * scale;
  }
  return value;
}

/** Reads all 64 bits of a varint. */
export function readId(bytes: Uint8Array, start: number): bigint {
  let at = start;
  let value = 0n;
  let byte = 128;
  for (let shift = 0n; byte >= 128 && shift < 70n; shift += 7n) {
    byte = bytes[at++]!;
    value |= BigInt(byte & 127) << shift;
  }
  return BigInt.asUintN(64, value);
}
