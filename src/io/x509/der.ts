// Reads DER (X.690 §8.1) one level at a time, so a list of any length needs no tree in memory.

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  context: 0xa0,
} as const;

export interface DerValue {
  readonly tag: number;
  /** The content, as a view. */
  readonly bytes: Uint8Array;
}

/** Yields consecutive values. Throws at one that is cut short or has no definite length. */
export function* valuesIn(bytes: Uint8Array): Generator<DerValue, undefined> {
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at++]!;
    let length = bytes[at++] ?? Infinity;
    if (length >= 0x80) {
      const octets = length - 0x80;
      length = octets === 0 || octets > 4 ? Infinity : unsignedOf(bytes.subarray(at, at + octets));
      at += octets;
    }
    if (at + length > bytes.length) throw new Error("malformed DER");
    yield { tag, bytes: bytes.subarray(at, at + length) };
    at += length;
  }
}

export const firstIn = (bytes: Uint8Array): DerValue | undefined => valuesIn(bytes).next().value;

/** Returns the children of a constructed value, and none for a primitive one. */
export const partsOf = (value: DerValue | undefined): DerValue[] =>
  value === undefined || (value.tag & 0x20) === 0 ? [] : [...valuesIn(value.bytes)];

export const unsignedOf = (bytes: Uint8Array): number =>
  bytes.reduce((sum, octet) => sum * 256 + octet, 0);

export const hexOf = (value: DerValue | undefined): string =>
  value === undefined ? "" : Buffer.from(value.bytes).toString("hex");

/** A serial number in hex, without leading zero bytes. */
export const serialOf = (value: DerValue): string => hexOf(value).replace(/^(?:00)+/, "");

/** The inverse of `valuesIn`. */
export function encodeValues(values: readonly DerValue[]): Buffer {
  const pieces = values.flatMap(({ tag, bytes }) => {
    const octets: number[] = [];
    for (let rest = bytes.length; rest > 0; rest >>>= 8) octets.unshift(rest & 0xff);
    const length = bytes.length < 0x80 ? [bytes.length] : [0x80 + octets.length, ...octets];
    return [Uint8Array.of(tag, ...length), bytes];
  });
  return Buffer.concat(pieces);
}
