// Finds the key that a request is about, without decoding the request or allocating anything.
import { readCount, readEnd } from "../../base/index.ts";

/** Paths of field numbers that lead to a key, in order of preference. */
export type KeyPaths = readonly (readonly number[])[];

const firstField: KeyPaths = [[1]];

/** Methods whose requests name a key. A transaction counts under its first comparison or operation. */
export const keyPathsByMethod: Readonly<Record<string, KeyPaths>> = {
  Range: firstField,
  RangeStream: firstField,
  Put: firstField,
  DeleteRange: firstField,
  Txn: [
    [1, 3],
    [2, 1, 1],
    [2, 2, 1],
    [2, 3, 1],
  ],
  Watch: [[1, 1]],
  Lock: firstField,
  Unlock: firstField,
  Campaign: firstField,
};

/** Where `findKey` found the key. */
export const keySpan = { start: 0, end: 0 };

const wireVarint = 0;
const wireBytes = 2;

/** Sets `keySpan`, which is empty if the request has no key or is malformed. */
export function findKey(request: Uint8Array, paths: KeyPaths): void {
  // Nearly every put and range begins with a short key.
  if (paths === firstField && request[0] === 0x0a && request[1]! < 0x80) {
    keySpan.end = Math.min(2 + request[1]!, request.length);
    keySpan.start = 2;
    return;
  }
  for (const path of paths) {
    keySpan.start = 0;
    keySpan.end = request.length;
    let depth = 0;
    while (depth < path.length && enterField(request, path[depth]!)) depth++;
    if (depth === path.length) return;
  }
  keySpan.start = 0;
  keySpan.end = 0;
}

/** Narrows `keySpan` to the first field of this number within it. */
function enterField(bytes: Uint8Array, field: number): boolean {
  const { end } = keySpan;
  for (let at = keySpan.start; at + 1 < end;) {
    const tag = readCount(bytes, at);
    // Each read of a varint moves `readEnd`.
    const value = readCount(bytes, readEnd);
    const start = readEnd;
    const wireType = tag & 7;
    if (wireType !== wireVarint && wireType !== wireBytes) return false;
    at = wireType === wireBytes ? start + value : start;
    if (wireType === wireBytes && tag >>> 3 === field && at <= end) {
      keySpan.start = start;
      keySpan.end = at;
      return true;
    }
  }
  return false;
}
