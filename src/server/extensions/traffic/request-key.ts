// Finds the key that a request is about, without decoding the request or allocating anything.
import { readCount, varintEnd } from "../../../base/index.ts";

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

/** Where a key lies within a request: [start, end). */
export interface KeySpan {
  start: number;
  end: number;
}

const wireVarint = 0;
const wireBytes = 2;

/** Fills `span` with the position of the key. It is empty if the request has no key or is malformed. */
export function findKey(request: Uint8Array, paths: KeyPaths, span: KeySpan): void {
  // Nearly every put and range begins with a short key.
  if (paths === firstField && request[0] === 0x0a && request[1]! < 0x80) {
    span.end = Math.min(2 + request[1]!, request.length);
    span.start = 2;
    return;
  }
  for (const path of paths) {
    span.start = 0;
    span.end = request.length;
    let depth = 0;
    while (depth < path.length && enterField(request, path[depth]!, span)) depth++;
    if (depth === path.length) return;
  }
  span.start = 0;
  span.end = 0;
}

/** Narrows `span` to the first field of this number within it. */
function enterField(bytes: Uint8Array, field: number, span: KeySpan): boolean {
  const { end } = span;
  for (let at = span.start; at + 1 < end;) {
    const tag = readCount(bytes, at);
    at = varintEnd(bytes, at);
    const value = readCount(bytes, at);
    const start = varintEnd(bytes, at);
    const wireType = tag & 7;
    if (wireType !== wireVarint && wireType !== wireBytes) return false;
    at = wireType === wireBytes ? start + value : start;
    if (wireType === wireBytes && tag >>> 3 === field && at <= end) {
      span.start = start;
      span.end = at;
      return true;
    }
  }
  return false;
}
