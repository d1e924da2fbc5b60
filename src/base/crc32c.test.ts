import assert from "node:assert/strict";
import { test } from "node:test";
import { fold, foldBytesMax, foldBytesMin } from "./crc32c-fold.ts";
import { crc32c, crc32cCombine } from "./crc32c.ts";
import { seededRandom } from "./random.ts";

const random = seededRandom(1);
const bytes = Uint8Array.from({ length: 3 * foldBytesMax }, () => random.below(256));

/** The definition, a bit at a time. */
function bitwise(sum: number, message: Uint8Array): number {
  let register = ~sum;
  for (const byte of message) {
    register ^= byte;
    for (let bit = 0; bit < 8; bit++) register = (register >>> 1) ^ (register & 1 ? 0x82f63b78 : 0);
  }
  return ~register >>> 0;
}

test("the checksum of a long message matches the definition at every alignment", () => {
  assert.ok(fold(0, bytes.subarray(0, foldBytesMin))!.length < 1000);
  for (const around of [foldBytesMax, foldBytesMin, 10_000, foldBytesMax + foldBytesMin]) {
    for (let length = around - 17; length <= around + 17; length++) {
      const [sum, start] = [random.below(2 ** 31) * 2 + (length & 1), random.below(100)];
      const expected = bitwise(sum, bytes.subarray(start, start + length));
      assert.equal(crc32c(sum, bytes, start, start + length), expected, `${length} bytes`);
    }
  }
});

test("the sums of two parts combine to the sum of the whole", () => {
  for (const length of [0, 1, 255, 256, 257, 10_000, 65_536, 150_000]) {
    const [first, second] = [crc32c(0, bytes, 0, 77), crc32c(0, bytes, 77, 77 + length)];
    assert.equal(crc32cCombine(first, second, length), crc32c(0, bytes, 0, 77 + length));
  }
  const large = new Uint8Array(2 ** 24 + 300).fill(7);
  assert.equal(crc32cCombine(5, crc32c(0, large), large.length), crc32c(5, large));
});
