// Byte strings. A view (`subarray`) is borrowed until the call that gave it returns. Code that keeps
// bytes calls `ownBytes`.

export const emptyBytes: Uint8Array = new Uint8Array(0);

/** Returns a copy that the caller owns. */
export const ownBytes = (view: Uint8Array): Uint8Array => Uint8Array.prototype.slice.call(view);

/** Copies a few bytes in a loop, which is faster than `target.set`. Returns the position after them. */
export function copyFew(bytes: Uint8Array, target: Uint8Array, at: number): number {
  for (let index = 0; index < bytes.length; index++) target[at + index] = bytes[index]!;
  return at + bytes.length;
}

/** Compares bytewise. A proper prefix sorts first. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = a.length < b.length ? a.length : b.length;
  for (let at = 0; at < shared; at++) {
    const difference = a[at]! - b[at]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

export const hasPrefix = (bytes: Uint8Array, prefix: Uint8Array): boolean =>
  equalBytes(bytes.subarray(0, prefix.length), prefix);

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const whole = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Converts each character, which must be in 0..255, to one byte. */
export function bytesFromLatin1(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at) & 0xff;
  return bytes;
}

export function hexOf(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += (byte < 16 ? "0" : "") + byte.toString(16);
  return text;
}

/** Reads an even number of hex digits. */
export function bytesFromHex(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length >> 1);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = Number.parseInt(text.slice(2 * at, 2 * at + 2), 16);
  }
  return bytes;
}

/** More arguments than this could exceed the engine's stack. */
const argumentsMax = 4096;

/** The inverse of `bytesFromLatin1`: one character a byte, usable as a Map key. */
export function latin1FromBytes(bytes: Uint8Array): string {
  if (bytes.length <= argumentsMax)
    return String.fromCharCode.apply(undefined, bytes as unknown as number[]);
  let text = "";
  for (let at = 0; at < bytes.length; at += argumentsMax)
    text += latin1FromBytes(bytes.subarray(at, at + argumentsMax));
  return text;
}
