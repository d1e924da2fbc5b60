// Compares a searched key with a key in the arena.

/**
 * How many leading bytes `key` has in common with bytes[start, start + length). The first `from` bytes are
 * known to be equal.
 */
export function sharedFrom(
  key: Uint8Array,
  from: number,
  bytes: Uint8Array,
  start: number,
  length: number,
): number {
  const limit = key.length < length ? key.length : length;
  let at = from;
  while (at < limit && key[at] === bytes[start + at]) at++;
  return at;
}

/** How many leading bytes two keys have in common. */
export const sharedLength = (key: Uint8Array, other: Uint8Array): number =>
  sharedFrom(key, 0, other, 0, other.length);

/** Byte order of `key` against bytes[start, start + length). The first `from` bytes are known to be equal. */
export function compareFrom(
  key: Uint8Array,
  from: number,
  bytes: Uint8Array,
  start: number,
  length: number,
): number {
  const at = sharedFrom(key, from, bytes, start, length);
  return at < key.length && at < length ? key[at]! - bytes[start + at]! : key.length - length;
}

/**
 * Returns a key's head: its four bytes from `at` on, as one unsigned number, padded with zeros.
 * Different heads sort in the same order as their keys.
 */
export function headOf(bytes: Uint8Array, start: number, length: number, at: number): number {
  if (at + 4 <= length) {
    const slot = start + at;
    return (
      ((bytes[slot]! << 24) |
        (bytes[slot + 1]! << 16) |
        (bytes[slot + 2]! << 8) |
        bytes[slot + 3]!) >>>
      0
    );
  }
  let head = 0;
  for (let index = at; index < at + 4; index++) {
    head = (head << 8) | (index < length ? bytes[start + index]! : 0);
  }
  return head >>> 0;
}

/**
 * Returns how many leading bytes two keys are sure to share, given their heads. It stops at a zero
 * byte, which may be padding after the end of a key.
 */
export function sharedHead(head: number, other: number): number {
  const same = Math.clz32(head ^ other) >>> 3;
  for (let index = 0; index < same; index++) {
    if (((head >>> (24 - 8 * index)) & 0xff) === 0) return index;
  }
  return same;
}
