// Reads the protobuf wire format: varints, lengths, and unknown fields. A reader takes (bytes, at, end),
// checks the value and returns it. `varintEnd` then gives the next position, so that reading a message
// allocates nothing but the message (docs/adr/0006).
import { concatBytes, decodeUtf8, varintEnd } from "../../base/index.ts";
import { highHalf, lowHalf, scratch32, scratch64 } from "./id-halves.ts";
import { invalidText, malformed, tooDeep } from "./malformed.ts";

// The two halves of the last varint, kept as int32 because V8 would allocate for each larger number.
// They can be shared, because each reader is done with them before it returns.
let low = 0;
let high = 0;

const two32 = 4_294_967_296;

/** Reads one varint into `low` and `high`, and returns the position after it. Like Go, it allows 10 bytes. */
function readVarint(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  let shift = 0;
  let value = 0;
  for (; shift < 28; shift += 7) {
    if (at >= end) throw malformed();
    const byte = bytes[at++]!;
    value |= (byte & 127) << shift;
    if (byte < 128) {
      low = value;
      high = 0;
      return at;
    }
  }
  if (at >= end) throw malformed();
  const middle = bytes[at++]!;
  low = value | ((middle & 127) << 28);
  value = (middle & 127) >>> 4;
  if (middle >= 128) {
    for (shift = 3; ; shift += 7) {
      if (at >= end) throw malformed();
      const byte = bytes[at++]!;
      // The tenth byte holds only one bit.
      if (shift === 31 && byte > 1) throw malformed();
      value |= (byte & 127) << shift;
      if (byte < 128) break;
    }
  }
  high = value;
  return at;
}

/** Reads a field tag of more than one byte. */
export function longTag(bytes: Uint8Array, at: number, end: number): number {
  readVarint(bytes, at, end);
  if (high !== 0) throw malformed();
  return low >>> 0;
}

/** A varint's lower 32 bits, unsigned. */
export function readUint32(bytes: Uint8Array, at: number, end: number): number {
  if (at < end) {
    const byte = bytes[at]!;
    if (byte < 128) return byte;
  }
  readVarint(bytes, at, end);
  return low >>> 0;
}

/** A varint's lower 32 bits, signed: int32 and enums. */
export function readInt32(bytes: Uint8Array, at: number, end: number): number {
  return readUint32(bytes, at, end) | 0;
}

export function readBool(bytes: Uint8Array, at: number, end: number): boolean {
  if (at < end) {
    const byte = bytes[at]!;
    if (byte < 128) return byte !== 0;
  }
  readVarint(bytes, at, end);
  return (low | high) !== 0;
}

/** Reads an int64 counter. Values outside the safe integer range become ±Infinity. */
export function readInt64(bytes: Uint8Array, at: number, end: number): number {
  if (at < end) {
    const byte = bytes[at]!;
    if (byte < 128) return byte;
  }
  readVarint(bytes, at, end);
  if (high === 0) return low >>> 0;
  const value = high * two32 + (low >>> 0);
  if (Number.isSafeInteger(value)) return value;
  return value < 0 ? -Infinity : Infinity;
}

/** Reads a uint64 counter. Values outside the safe integer range become Infinity. */
export function readUint64(bytes: Uint8Array, at: number, end: number): number {
  if (at < end) {
    const byte = bytes[at]!;
    if (byte < 128) return byte;
  }
  readVarint(bytes, at, end);
  if (high === 0) return low >>> 0;
  const value = (high >>> 0) * two32 + (low >>> 0);
  return Number.isSafeInteger(value) ? value : Infinity;
}

/** Reads an unsigned 64-bit id. */
export function readId64(bytes: Uint8Array, at: number, end: number): bigint {
  readVarint(bytes, at, end);
  scratch32[lowHalf] = low;
  scratch32[highHalf] = high;
  return scratch64[0]!;
}

/** Returns the end of the length-delimited value whose length prefix is at `at`. */
export function readLength(bytes: Uint8Array, at: number, end: number): number {
  if (at < end) {
    const byte = bytes[at]!;
    if (byte < 128) {
      const to = at + 1 + byte;
      if (to > end) throw malformed();
      return to;
    }
  }
  const to = readVarint(bytes, at, end) + (low >>> 0);
  if (high !== 0 || to > end) throw malformed();
  return to;
}

/** Returns a view of the value whose length prefix is at `at`. `to` is the result of `readLength`. */
export const viewAt = (bytes: Uint8Array, at: number, to: number): Uint8Array =>
  bytes.subarray(varintEnd(bytes, at), to);

/** Like `viewAt`, for a `string` field, which must be UTF-8. */
export function textAt(bytes: Uint8Array, at: number, to: number): string {
  const text = decodeUtf8(bytes, varintEnd(bytes, at), to);
  if (text === undefined) throw invalidText();
  return text;
}

/** How deep unknown groups may nest, as in Go. */
const groupDepthMax = 10_001;

/** Skips the value of an unknown field and returns the position after it. */
export function skipField(bytes: Uint8Array, at: number, end: number, tag: number): number {
  if (tag < 8) throw malformed();
  switch (tag & 7) {
    case 0:
      return readVarint(bytes, at, end);
    case 1:
      if (at + 8 > end) throw malformed();
      return at + 8;
    case 2:
      return readLength(bytes, at, end);
    case 3:
      return skipGroup(bytes, at, end, tag >>> 3);
    case 5:
      if (at + 4 > end) throw malformed();
      return at + 4;
    default:
      throw malformed();
  }
}

function skipGroup(bytes: Uint8Array, start: number, end: number, number: number): number {
  const open = [number];
  let at = start;
  while (open.length > 0) {
    const tag = longTag(bytes, at, end);
    at = varintEnd(bytes, at);
    if ((tag & 7) === 3) {
      if (tag < 8 || open.length === groupDepthMax) throw malformed();
      open.push(tag >>> 3);
    } else if ((tag & 7) === 4) {
      if (open.pop() !== tag >>> 3) throw malformed();
    } else {
      at = skipField(bytes, at, end, tag);
    }
  }
  return at;
}

/**
 * Merges the occurrences of one sub-message by concatenating them. Each is checked first, because a
 * truncated last field would otherwise be completed by the bytes of the next occurrence.
 */
export function mergeEncoded(parts: readonly Uint8Array[]): Uint8Array {
  for (const part of parts) {
    for (let at = 0; at < part.length;) {
      const tag = longTag(part, at, part.length);
      at = skipField(part, varintEnd(part, at), part.length, tag);
    }
  }
  return concatBytes(parts);
}

/** The nesting limit for recursive messages. Go allows 10,000 (docs/adr/0006). */
const nestingMax = 2500;

/** Returns the next nesting depth, or throws at the limit. */
export function deeper(depth: number): number {
  if (depth >= nestingMax) throw tooDeep();
  return depth + 1;
}
