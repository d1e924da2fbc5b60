// Unsigned big-endian integers, as HTTP/2, gRPC, rafthttp and revision keys have them.

const two32 = 4_294_967_296;

export function writeUint64BE(value: number, target: Uint8Array, start: number): void {
  writeUint32BE(Math.floor(value / two32), target, start);
  writeUint32BE(value % two32, target, start + 4);
}

/** Returns Infinity for a value above Number.MAX_SAFE_INTEGER. */
export function readUint64BE(bytes: Uint8Array, start: number): number {
  const value = readUint32BE(bytes, start) * two32 + readUint32BE(bytes, start + 4);
  return Number.isSafeInteger(value) ? value : Infinity;
}

export function writeUint32BE(value: number, target: Uint8Array, start: number): void {
  target[start] = value >>> 24;
  target[start + 1] = value >>> 16;
  target[start + 2] = value >>> 8;
  target[start + 3] = value;
}

export function readUint32BE(bytes: Uint8Array, start: number): number {
  return (
    ((bytes[start]! << 24) |
      (bytes[start + 1]! << 16) |
      (bytes[start + 2]! << 8) |
      bytes[start + 3]!) >>>
    0
  );
}
