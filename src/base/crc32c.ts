// CRC-32C (Castagnoli), which WAL records and HashKV use. Like `Update` in Go's hash/crc32, it can
// be continued: crc32c(crc32c(0, a), b) is the checksum of a followed by b.
import { fold, foldBytesMax, foldBytesMin } from "./crc32c-fold.ts";
import { wasmBytes } from "./crc32c.wasm.ts";
import { wasmModule, wasmPageBytes } from "./wasm-module.ts";

const polynomial = 0x82f63b78;
/** The number of lookup tables, which is also the number of bytes in one step. */
const tableCount = 16;
const tableBytes = 1024;
/** Shorter input is summed in JavaScript, because copying it into WebAssembly memory would cost more. */
const wasmBytesMin = 200;
/** Tables lie in the first page of the memory, the bytes to be summed in the second. */
const bytesAt = wasmPageBytes;

const { memory, run } = wasmModule(wasmBytes);
const held = new Uint8Array(memory.buffer, bytesAt);
fillTables(new Uint32Array(memory.buffer, 0, (tableCount * tableBytes) / 4));
/** Copies a table out of WebAssembly memory, because V8 reads a detachable buffer more slowly. */
const table = (index: number): Uint32Array =>
  Uint32Array.from(new Uint32Array(memory.buffer, index * tableBytes, 256));
const [t0, t1, t2, t3] = [table(0), table(1), table(2), table(3)];
const [t4, t5, t6, t7] = [table(4), table(5), table(6), table(7)];

/** Fills the lookup tables. Table n holds the CRC of each byte followed by n zero bytes. */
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
