import assert from "node:assert/strict";
import { test } from "node:test";
import { sizeCount, writeCount } from "../../../base/index.ts";
import { isDecodedByGo } from "./txn-depth.ts";

/**
 * Encodes `depth` nested transactions, each the only operation of its parent. The bytes are written
 * back to front.
 */
function nested(depth: number): Uint8Array {
  const bytes = new Uint8Array(8 * depth);
  let start = bytes.length;
  for (let level = 0; level < 2 * depth; level++) {
    const length = bytes.length - start;
    start -= 1 + sizeCount(length);
    bytes[start] = level % 2 === 0 ? 0x22 : 0x12;
    writeCount(length, bytes, start + 1);
  }
  return bytes.subarray(start);
}

test("Go decodes 10,000 levels of messages, of which a nested transaction takes two", () => {
  assert.deepEqual([3000, 4900, 5100].map(nested).map(isDecodedByGo), [true, true, false]);
});
