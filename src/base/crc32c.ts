// CRC-32/Castagnoli in the form Go's hash/crc32 `Update` has: continued across records, so that
// crc32c(crc32c(0, a), b) is the sum of a followed by b. WAL records and HashKV use it.
import { fold, foldBytesMax, foldBytesMin } from "./crc32c-fold.ts";
import { constant, op, unsigned, wasmModule, wasmPageBytes } from "./wasm-module.ts";

const polynomial = 0x82f63b78;
/** The number of lookup tables, which is also the number of bytes in one step. */
const tableCount = 16;
const tableBytes = 1024;
/** Shorter input is summed in JavaScript, because copying it into WebAssembly memory would cost more. */
const wasmBytesMin = 200;
/** Tables lie in the first page of the memory, the bytes to be summed in the second. */
const bytesAt = wasmPageBytes;

/** The indexes of the WebAssembly function's locals. */
const [crc, at, end, word] = [0, 1, 2, 3];
const concat = (...parts: readonly number[][]): number[] => parts.flat();
const get = (local: number): number[] => [op.localGet, local];
const set = (local: number): number[] => [op.localSet, local];
const wordAlign = 2;

/** Emits the table lookup for one byte of a word. The shift turns the byte directly into an offset. */
const lookup = (byte: number, table: number): number[] =>
  concat(
    get(word),
    constant(byte === 0 ? 2 : 8 * byte - 2),
    [byte === 0 ? op.shl : op.shrU],
    constant(0x3fc),
    [op.and, op.load, wordAlign],
    unsigned(table * tableBytes),
  );

/** Emits four lookups for the word at `at + offset`. The first word is XORed with the sum so far. */
const wordLookups = (offset: number): number[] => {
  const isFirst = offset === 0;
  return concat(
    get(at),
    [op.load, 0],
    unsigned(offset),
    isFirst ? concat(get(crc), [op.xor]) : [],
    set(word),
    ...[0, 1, 2, 3].map((byte) =>
      concat(lookup(byte, tableCount - 1 - offset - byte), isFirst && byte === 0 ? [] : [op.xor]),
    ),
  );
};

const advance = (bytes: number): number[] =>
  concat(get(at), constant(bytes), [op.add], set(at), [op.br, 0, op.end, op.end]);
const whileTrue = [op.block, op.empty, op.loop, op.empty];

/**
 * Sums sixteen bytes a step, then single bytes. The result is not inverted. In the text format,
 * with LOOKUP and WORD for the code of `lookup` and `wordLookups`:
 *
 *     (func (param $crc i32) (param $at i32) (param $end i32) (param $word i32) (result i32)
 *       (block (loop
 *         (br_if 1 (i32.gt_u (i32.add (local.get $at) (i32.const 16)) (local.get $end)))
 *         WORD(0) WORD(4) WORD(8) WORD(12) (local.set $crc)
 *         (local.set $at (i32.add (local.get $at) (i32.const 16)))
 *         (br 0)))
 *       (block (loop
 *         (br_if 1 (i32.ge_u (local.get $at) (local.get $end)))
 *         (local.set $word (i32.xor (local.get $crc) (i32.load8_u (local.get $at))))
 *         (local.set $crc (i32.xor LOOKUP(0, 0) (i32.shr_u (local.get $crc) (i32.const 8))))
 *         (local.set $at (i32.add (local.get $at) (i32.const 1)))
 *         (br 0)))
 *       (local.get $crc))
 */
const code = concat(
  whileTrue,
  concat(get(at), constant(tableCount), [op.add], get(end), [op.gtU, op.brIf, 1]),
  ...[0, 4, 8, 12].map(wordLookups),
  set(crc),
  advance(tableCount),
  whileTrue,
  concat(get(at), get(end), [op.geU, op.brIf, 1]),
  concat(get(crc), get(at), [op.load8u, 0, 0, op.xor], set(word)),
  concat(lookup(0, 0), get(crc), constant(8), [op.shrU, op.xor], set(crc)),
  advance(1),
  get(crc),
);

const { memory, run } = wasmModule({ pages: 2, parameters: 4, results: 1, code });
const held = new Uint8Array(memory.buffer, bytesAt);
fillTables(new Uint32Array(memory.buffer, 0, (tableCount * tableBytes) / 4));
/** Copies a table out of WebAssembly memory, because V8 reads a detachable buffer more slowly. */
const table = (index: number): Uint32Array =>
  Uint32Array.from(new Uint32Array(memory.buffer, index * tableBytes, 256));
const [t0, t1, t2, t3] = [table(0), table(1), table(2), table(3)];
const [t4, t5, t6, t7] = [table(4), table(5), table(6), table(7)];

/** Fills the tables; the first of them is that of single bytes. */
function fillTables(tables: Uint32Array): void {
  for (let byte = 0; byte < 256; byte++) {
    let sum = byte;
    for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ polynomial : sum >>> 1;
    tables[byte] = sum;
  }
  for (let entry = 256; entry < tables.length; entry++) {
    const previous = tables[entry - 256]!;
    tables[entry] = tables[previous & 0xff]! ^ (previous >>> 8);
  }
}

/** Continues `sum` (0 to begin) over bytes[start, end). The result is an unsigned 32-bit number. */
export function crc32c(sum: number, bytes: Uint8Array, start = 0, stop = bytes.length): number {
  if (stop - start >= wasmBytesMin) return sumOfMany(sum, bytes, start, stop);
  let c = ~sum;
  let index = start;
  for (const last = stop - 7; index < last; index += 8) {
    c ^=
      bytes[index]! |
      (bytes[index + 1]! << 8) |
      (bytes[index + 2]! << 16) |
      (bytes[index + 3]! << 24);
    c =
      t7[c & 0xff]! ^
      t6[(c >>> 8) & 0xff]! ^
      t5[(c >>> 16) & 0xff]! ^
      t4[c >>> 24]! ^
      t3[bytes[index + 4]!]! ^
      t2[bytes[index + 5]!]! ^
      t1[bytes[index + 6]!]! ^
      t0[bytes[index + 7]!]!;
  }
  for (; index < stop; index++) c = t0[(c ^ bytes[index]!) & 0xff]! ^ (c >>> 8);
  return ~c >>> 0;
}

function sumOfMany(sum: number, bytes: Uint8Array, start: number, stop: number): number {
  let state = ~sum;
  for (let from = start; from < stop; from += foldBytesMax) {
    const part = bytes.subarray(from, Math.min(stop, from + foldBytesMax));
    const folded = part.length >= foldBytesMin ? fold(state, part) : undefined;
    const summed = folded ?? part;
    held.set(summed);
    state = run(folded === undefined ? state : 0, bytesAt, bytesAt + summed.length, 0);
  }
  return ~state >>> 0;
}

/** Multiplies two polynomials modulo the CRC's. As in the sums, the highest bit stands for x^0. */
function multiply(left: number, right: number): number {
  let product = 0;
  for (let bits = left | 0, shifted = right | 0; bits !== 0; bits <<= 1) {
    product ^= shifted & (bits >> 31);
    shifted = (shifted >>> 1) ^ (polynomial & -(shifted & 1));
  }
  return product;
}

/** The entry at 256 × place + digit holds x^n, where n is the number of bits in digit × 256^place bytes. */
let shifts: Int32Array | undefined;

function makeShifts(): Int32Array {
  const made = new Int32Array(4 * 256);
  for (let at = 0, step = 1 << 23; at < made.length; at++) {
    if (at % 256 === 0 && at > 0) step = multiply(made[at - 1]!, step);
    made[at] = at % 256 === 0 ? 1 << 31 : multiply(made[at - 1]!, step);
  }
  return made;
}

/** Continues `sum` over `length` bytes (below 2^32) whose own sum, begun at 0, is `next`. */
export function crc32cCombine(sum: number, next: number, length: number): number {
  shifts ??= makeShifts();
  let shifted = sum;
  for (let rest = length, at = 0; rest !== 0; rest >>>= 8, at += 256) {
    shifted = multiply(shifts[at + (rest & 255)]!, shifted);
  }
  return (shifted ^ next) >>> 0;
}
