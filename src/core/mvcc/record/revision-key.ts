// Keys of bucket `key`: eight bytes of main revision, `_`, eight bytes of sub revision, both big
// endian, and a trailing `t` for a tombstone (storage/mvcc/revision.go). Byte order is revision
// order.
import { assert, readUint64BE, writeUint64BE } from "../../../base/index.ts";

export const revisionKeyLength = 17;
export const tombstoneKeyLength = 18;
const separator = 0x5f;
const tombstoneMark = 0x74;

/** Writes a revision's key at `at`; returns the position after it. */
export function writeRevisionKey(
  main: number,
  sub: number,
  tombstone: boolean,
  target: Uint8Array,
  at: number,
): number {
  writeUint64BE(main, target, at);
  target[at + 8] = separator;
  writeUint64BE(sub, target, at + 9);
  if (!tombstone) return at + revisionKeyLength;
  target[at + revisionKeyLength] = tombstoneMark;
  return at + tombstoneKeyLength;
}

export function revisionKey(main: number, sub: number, tombstone = false): Uint8Array {
  const key = new Uint8Array(tombstone ? tombstoneKeyLength : revisionKeyLength);
  writeRevisionKey(main, sub, tombstone, key, 0);
  return key;
}

/** Whether bytes have the form of a revision's key. A backend file may hold anything. */
export function isRevisionKey(key: Uint8Array): boolean {
  const { length } = key;
  if (length !== revisionKeyLength && length !== tombstoneKeyLength) return false;
  return key[8] === separator && key[0]! < 0x20 && key[9]! < 0x20;
}

export const mainOfKey = (key: Uint8Array): number => revisionAt(key, 0);
export const subOfKey = (key: Uint8Array): number => revisionAt(key, 9);

export const isTombstoneKey = (key: Uint8Array): boolean =>
  key.length === tombstoneKeyLength && key[revisionKeyLength] === tombstoneMark;

function revisionAt(key: Uint8Array, at: number): number {
  const value = readUint64BE(key, at);
  assert(value !== Infinity, "a revision on disk is a safe integer");
  return value;
}
