import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeVarint, hexOf, readCount, sizeCount, writeCount } from "./index.ts";

test("a varint has protobuf's bytes, and a negative one takes ten", () => {
  const encoded = [0, 150, 2 ** 32, -1n].map((value) => hexOf(encodeVarint(value)));
  assert.deepEqual(encoded, ["00", "9601", "8080808010", "ffffffffffffffffff01"]);
});

test("numbers and bigints are written alike on both sides of every power of two", () => {
  for (let bits = 0; bits < 53; bits++) {
    for (const value of [2 ** bits - 1, 2 ** bits]) {
      const bytes = new Uint8Array(sizeCount(value));
      assert.equal(writeCount(value, bytes, 0), bytes.length);
      assert.deepEqual(bytes, encodeVarint(value));
      assert.equal(readCount(bytes, 0), value);
    }
  }
});
