// Builds protobuf bytes from the inside out. A length precedes its content, so the pieces are collected in
// a tree and copied once.
import { encodeVarint } from "../../base/index.ts";

export interface WirePart {
  readonly bytes: number;
  readonly pieces: readonly (Uint8Array | WirePart)[];
}

export const joined = (pieces: readonly (Uint8Array | WirePart)[]): WirePart => {
  let bytes = 0;
  for (const piece of pieces) bytes += sizeOf(piece);
  return { bytes, pieces };
};

const sizeOf = (piece: Uint8Array | WirePart): number =>
  piece instanceof Uint8Array ? piece.length : piece.bytes;

/** The bytes that `flatten` copies before it yields. */
const copyStepBytes = 1024 * 1024;

/**
 * Concatenates a tree's bytes, and yields between steps. It does not recurse, because the tree may be
 * deep.
 */
export function* flatten(root: WirePart): Generator<void, Uint8Array> {
  // From Node's pool: V8 moves a short Uint8Array off its heap when a decoder first takes a view of it.
  const { buffer, byteOffset } = Buffer.allocUnsafe(root.bytes);
  const target = new Uint8Array(buffer, byteOffset, root.bytes);
  const open: (Uint8Array | WirePart)[] = [root];
  let at = 0;
  let pauseAt = copyStepBytes;
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (next instanceof Uint8Array) {
      if (next.length > copyStepBytes) {
        open.push(next.subarray(copyStepBytes), next.subarray(0, copyStepBytes));
        continue;
      }
      target.set(next, at);
      at += next.length;
      if (at < pauseAt) continue;
      pauseAt = at + copyStepBytes;
      yield;
      continue;
    }
    for (let child = next.pieces.length - 1; child >= 0; child--) open.push(next.pieces[child]!);
  }
  return target;
}

/** Tags and lengths are nearly always of one octet: these are made once, and shared. */
const singleOctets = Array.from({ length: 0x80 }, (_, octet) => Uint8Array.of(octet));

/** Encodes a varint. The result may be shared, so the caller must not change it. */
export function varint(value: bigint): Uint8Array {
  if (value >= 0n && value < 0x80n) return singleOctets[Number(value)]!;
  return encodeVarint(value);
}

/** Encodes a tag or a length. */
const smallVarint = (value: number): Uint8Array =>
  value < 0x80 ? singleOctets[value]! : varint(BigInt(value));

const wireTypeVarint = 0;
const wireTypeLength = 2;

export const varintField = (number: number, value: bigint): WirePart =>
  joined([smallVarint(number * 8 + wireTypeVarint), varint(value)]);

export const lengthField = (number: number, content: Uint8Array | WirePart): WirePart =>
  joined([smallVarint(number * 8 + wireTypeLength), smallVarint(sizeOf(content)), content]);
