import assert from "node:assert/strict";
import { test } from "node:test";
import { BytePieces } from "./byte-pieces.ts";

const whole = Uint8Array.from({ length: 100_000 }, (_, at) => at % 251);

test("pieces of any lengths come out as they went in", () => {
  const pieces = new BytePieces();
  for (const lengths of [[1], [0, 3, 5000], [4096], [4097, 1, 1], [100_000]]) {
    for (let at = 0, turn = 0; at < whole.length; turn++) {
      pieces.push(whole.subarray(at, (at += lengths[turn % lengths.length]!)));
    }
    assert.equal(pieces.length, whole.length);
    assert.deepEqual(pieces.take(), whole);
  }
  assert.deepEqual(pieces.take(), new Uint8Array(0));
});

test("pieces of one byte are copied, and not kept", () => {
  const [pieces, one] = [new BytePieces(), new Uint8Array(1)];
  pieces.push(whole.subarray(0, 1));
  for (const byte of whole.subarray(1)) pieces.push(one.fill(byte));
  assert.deepEqual(pieces.take(), whole);
});
