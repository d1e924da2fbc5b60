import assert from "node:assert/strict";
import { test } from "node:test";
import { releaseBuffer, takeBuffer } from "./buffer-pool.ts";

test("a buffer is long enough, and is reused only after its release", () => {
  for (const length of [0, 1, 1056, 1057, 16_393, 131_104]) {
    const first = takeBuffer(length);
    assert.ok(first.length >= length);
    assert.notEqual(takeBuffer(length), first);
    releaseBuffer(first);
    assert.equal(takeBuffer(length), first);
  }
});

test("long buffers have their exact length, and are not kept", () => {
  const long = takeBuffer(200_000);
  assert.equal(long.length, 200_000);
  releaseBuffer(long);
  assert.notEqual(takeBuffer(200_000), long);
});
