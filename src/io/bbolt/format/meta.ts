// The two meta pages, which point to the root of the tree (bbolt/internal/common/meta.go).
// Transaction T writes page T mod 2. The valid page with the higher transaction id is current.
//
// A "stamp" is our own addition: a value stored in the unused rest of a meta page. bbolt leaves
// those bytes zero, so the stamps disappear when another program commits. That shows whether the
// files that we keep next to the database still match it.
import { assert, crc32c } from "../../../base/index.ts";
import type { MetaProblem } from "../errors.ts";
import { wordSum } from "../pages/page-sum.ts";
import { headerBytes, pageFlag } from "./page.ts";

const magic = 0xed0cdaed;
const version = 2;
const checksummedBytes = 56;
/** The used bytes of a meta page: its header, 56 bytes of fields and their checksum. */
export const metaBytes = headerBytes + checksummedBytes + 8;
/**
 * The offsets of our stamps, in bytes of the meta page that other programs leave zero. Each stamp
 * is three words and their checksum. `sums` and `checkpoint` identify the files with the page
 * checksums and the index checkpoint. `usedPages` counts the pages in use, and `authorsSum`
 * protects the bytes at `authorsStampAt`.
 */
const stampAt = {
  sums: metaBytes + 8,
  checkpoint: metaBytes + 24,
  usedPages: metaBytes + 40,
  authorsSum: metaBytes + 56,
} as const;
export type StampKind = keyof typeof stampAt;
const stampMagic = 0x5153544d;
/** The bytes that identify the member's record of authors. The stamp `authorsSum` has their CRC. */
const authorsStampAt = stampAt.authorsSum + 16;
const authorsStampBytes = 32;
export const stampEnd = authorsStampAt + authorsStampBytes;
/** Means that no freelist was written. Every page that the tree does not reach is then free. */
export const noFreelist = -1;

export interface Meta {
  readonly pageBytes: number;
  /** The page of the root bucket, which lists the buckets. */
  readonly root: number;
  readonly sequence: number;
  /** The page of the freelist, or `noFreelist`. */
  readonly freelist: number;
  /** The first page id that was never allocated, which is also the number of pages. */
  readonly highWater: number;
  readonly txid: number;
}

const view = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Reads a meta page, or says why it cannot be used. Needs `metaBytes` bytes. */
export function decodeMeta(page: Uint8Array): Meta | MetaProblem {
  if (page.length < metaBytes) return "invalid database";
  const data = view(page);
  if (data.getUint32(headerBytes, true) !== magic) return "invalid database";
  if (data.getUint32(headerBytes + 4, true) !== version) return "version mismatch";
  const [high, low] = fnv1a64(page, headerBytes, headerBytes + checksummedBytes);
  const checksumAt = headerBytes + checksummedBytes;
  if (data.getUint32(checksumAt, true) !== low || data.getUint32(checksumAt + 4, true) !== high) {
    return "checksum error";
  }
  const u64 = (at: number): number =>
    data.getUint32(headerBytes + at, true) + data.getUint32(headerBytes + at + 4, true) * 2 ** 32;
  const meta: Meta = {
    pageBytes: data.getUint32(headerBytes + 8, true),
    root: u64(16),
    sequence: u64(24),
    freelist: u64(32) >= Number.MAX_SAFE_INTEGER ? noFreelist : u64(32),
    highWater: u64(40),
    txid: u64(48),
  };
  return isPlausible(meta) ? meta : "invalid database";
}

/** A valid checksum shows that the bytes are intact, but not that the values make sense. */
function isPlausible(meta: Meta): boolean {
  const { pageBytes, root, highWater, freelist } = meta;
  if (pageBytes < 1024 || pageBytes > 65536 || (pageBytes & (pageBytes - 1)) !== 0) return false;
  if (!Number.isSafeInteger(meta.txid) || !Number.isSafeInteger(highWater * pageBytes))
    return false;
  if (freelist !== noFreelist && (freelist < 2 || freelist >= highWater)) return false;
  return root >= 2 && root < highWater;
}

/** Encodes the meta into `page`, which must be a whole page. It belongs at page ID `txid % 2`. */
export function encodeMeta(page: Uint8Array, meta: Meta): void {
  page.fill(0);
  const data = view(page);
  const put64 = (at: number, value: number): void => {
    data.setUint32(at, value % 2 ** 32, true);
    data.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
  };
  put64(0, meta.txid % 2);
  data.setUint16(8, pageFlag.meta, true);
  data.setUint32(headerBytes, magic, true);
  data.setUint32(headerBytes + 4, version, true);
  data.setUint32(headerBytes + 8, meta.pageBytes, true);
  put64(headerBytes + 16, meta.root);
  put64(headerBytes + 24, meta.sequence);
  if (meta.freelist === noFreelist) page.fill(0xff, headerBytes + 32, headerBytes + 40);
  else put64(headerBytes + 32, meta.freelist);
  put64(headerBytes + 40, meta.highWater);
  put64(headerBytes + 48, meta.txid);
  const [high, low] = fnv1a64(page, headerBytes, headerBytes + checksummedBytes);
  data.setUint32(headerBytes + 56, low, true);
  data.setUint32(headerBytes + 60, high, true);
}

/** Stamps a meta page with a 32-bit value that belongs to this transaction. */
export function encodeStamp(page: Uint8Array, kind: StampKind, txid: number, value: number): void {
  page.set(new Uint8Array(stampOf(txid, value).buffer), stampAt[kind]);
}

/** The value that a meta page of this transaction is stamped with; undefined without a stamp. */
export function decodeStamp(page: Uint8Array, kind: StampKind, txid: number): number | undefined {
  if (page.length < stampEnd) return undefined;
  const value = view(page).getUint32(stampAt[kind] + 8, true);
  const expected = new Uint8Array(stampOf(txid, value).buffer);
  return expected.every((byte, at) => page[stampAt[kind] + at] === byte) ? value : undefined;
}

/** Stamps a meta page with 32 bytes that identify the member's record of authors. */
export function encodeAuthorsStamp(page: Uint8Array, txid: number, stamp: Uint8Array): void {
  assert(stamp.length === authorsStampBytes, "a stamp fills its place", stamp.length);
  page.set(stamp, authorsStampAt);
  encodeStamp(page, "authorsSum", txid, crc32c(0, stamp) >>> 0);
}

/** Returns undefined if the meta page of this transaction has no such stamp. */
export function decodeAuthorsStamp(page: Uint8Array, txid: number): Uint8Array | undefined {
  const stamp = page.subarray(authorsStampAt, stampEnd);
  return decodeStamp(page, "authorsSum", txid) === crc32c(0, stamp) >>> 0 ? stamp : undefined;
}

function stampOf(txid: number, value: number): Uint32Array {
  const words = Uint32Array.of(stampMagic, txid % 2 ** 32, value, 0);
  words[3] = wordSum(stampMagic, words, 0, 4);
  return words;
}

/** FNV-1a of 64 bits as two halves. The prime is 2^40 + 0x1b3. */
function fnv1a64(bytes: Uint8Array, start: number, end: number): [high: number, low: number] {
  let high = 0xcbf29ce4;
  let low = 0x84222325;
  for (let at = start; at < end; at++) {
    low = (low ^ bytes[at]!) >>> 0;
    const product = low * 0x1b3;
    high = (high * 0x1b3 + Math.floor(product / 2 ** 32) + low * 256) % 2 ** 32;
    low = product % 2 ** 32;
  }
  return [high, low];
}
