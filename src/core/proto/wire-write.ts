// Writes the protobuf wire format. Each `size…` returns the exact length of what its `write…` writes. Each
// `write…` returns the next position.
import { sizeUtf8, writeUint32, writeUtf8 } from "../../base/index.ts";
import { highHalf, lowHalf, scratch32, scratch64 } from "./id-halves.ts";

const two32 = 4_294_967_296;

const sizeLow = (low: number): number =>
  low < 0x80 ? 1 : low < 0x4000 ? 2 : low < 0x20_0000 ? 3 : low < 0x1000_0000 ? 4 : 5;

function sizeHalves(low: number, high: number): number {
  if (high === 0) return sizeLow(low);
  if (high < 0x8) return 5;
  return high < 0x400
    ? 6
    : high < 0x2_0000
      ? 7
      : high < 0x100_0000
        ? 8
        : high < 0x8000_0000
          ? 9
          : 10;
}

function writeHalves(lower: number, higher: number, target: Uint8Array, start: number): number {
  let low = lower;
  let high = higher;
  let at = start;
  while (high !== 0) {
    target[at++] = (low & 127) | 128;
    low = ((low >>> 7) | (high << 25)) >>> 0;
    high >>>= 7;
  }
  return writeUint32(low, target, at);
}

/** For lengths, tags and uint32 values. */
export const sizeUint32 = sizeLow;

export { writeUint32 };

/** The size of an enum or int32. A negative value takes ten bytes. */
export const sizeInt32 = (value: number): number => (value < 0 ? 10 : sizeLow(value));

export function writeInt32(value: number, target: Uint8Array, at: number): number {
  if (value >= 0) return writeUint32(value, target, at);
  return writeHalves(value >>> 0, 0xffff_ffff, target, at);
}

/** The size of a signed counter. ±Infinity stands for the int64 limits. */
export function sizeInt64(value: number): number {
  if (value < 0) return 10;
  if (value < two32) return sizeLow(value);
  return value === Infinity ? 9 : sizeHalves(0, Math.floor(value / two32));
}

export function writeInt64(value: number, target: Uint8Array, at: number): number {
  if (value >= 0 && value < two32) return writeUint32(value, target, at);
  if (value === Infinity) return writeHalves(0xffff_ffff, 0x7fff_ffff, target, at);
  if (value === -Infinity) return writeHalves(0, 0x8000_0000, target, at);
  return writeHalves(value >>> 0, Math.floor(value / two32) >>> 0, target, at);
}

/** The size of an unsigned counter. Infinity stands for the uint64 limit. */
export function sizeUint64(value: number): number {
  if (value < two32) return sizeLow(value);
  return value === Infinity ? 10 : sizeHalves(0, Math.floor(value / two32));
}

export function writeUint64(value: number, target: Uint8Array, at: number): number {
  if (value < two32) return writeUint32(value, target, at);
  if (value === Infinity) return writeHalves(0xffff_ffff, 0xffff_ffff, target, at);
  return writeHalves(value >>> 0, Math.floor(value / two32), target, at);
}

/** The size of an unsigned 64-bit id. */
export function sizeId64(value: bigint): number {
  scratch64[0] = value;
  return sizeHalves(scratch32[lowHalf]!, scratch32[highHalf]!);
}

export function writeId64(value: bigint, target: Uint8Array, at: number): number {
  scratch64[0] = value;
  return writeHalves(scratch32[lowHalf]!, scratch32[highHalf]!, target, at);
}

/** The size of a value of `length` bytes, including its length prefix. */
export const sizeDelimited = (length: number): number => sizeLow(length) + length;

export function writeBytes(value: Uint8Array, target: Uint8Array, start: number): number {
  const length = value.length;
  const at = writeUint32(length, target, start);
  target.set(value, at);
  return at + length;
}

export const sizeText = (text: string): number => sizeDelimited(sizeUtf8(text));

export function writeText(text: string, target: Uint8Array, at: number): number {
  return writeUtf8(text, target, writeUint32(sizeUtf8(text), target, at));
}
