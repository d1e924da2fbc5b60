import assert from "node:assert/strict";
import { test } from "node:test";
import { Arena } from "./arena.ts";

test("the first block is never null, whatever its size", () => {
  for (const bytes of [8, 2 ** 12, 2 ** 18, 2 ** 20 - 8, 2 ** 20, 2 ** 20 + 8])
    assert.notEqual(new Arena().allocate(bytes), 0, `${bytes} bytes`);
});

test("very large blocks of nearly the same size reuse each other's memory", () => {
  const arena = new Arena();
  for (let bytes = 500_000; bytes < 508_000; bytes += 8) arena.free(arena.allocate(bytes), bytes);
  assert.ok(arena.bytes.length <= 3, `${arena.bytes.length} chunks`);
  assert.equal(arena.usedBytes, 0);
});
