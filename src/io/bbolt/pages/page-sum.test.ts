import assert from "node:assert/strict";
import { test } from "node:test";
import { wordSum } from "./page-sum.ts";

test("the checksum equals the one in stored files, for any length and offset", () => {
  const words = Uint32Array.from({ length: 20_000 }, (_, at) => Math.imul(at + 1, 0x9e3779b1));
  const recorded = [
    [0, 0, 0, 3385989307],
    [1, 0, 4, 3508204735],
    [7, 3, 1024, 1277069565],
    [2 ** 32 - 1, 0, 4096, 3442773668],
    [5, 1, 4100, 3476159003],
    [2 ** 31, 0, 20_000, 3885024384],
  ] as const;
  for (const [seed, from, count, sum] of recorded)
    assert.equal(wordSum(seed, words, from, count), sum);
});
