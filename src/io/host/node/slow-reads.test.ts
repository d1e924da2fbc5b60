import assert from "node:assert/strict";
import { test } from "node:test";
import { SlowReads } from "./slow-reads.ts";

const page = { position: 2 ** 33, length: 4096 };

test("one slow read among quick ones does not make a file cold", () => {
  const reads = new SlowReads();
  for (let at = 0; at < 100; at++) reads.read(4096, at, at + (at % 20 === 0 ? 0.9 : 0.002));
  assert.equal(reads.isCold(page, 100), false);
});

test("two slow reads make a file cold for a second, except what is prefetched", () => {
  const reads = new SlowReads();
  reads.read(4096, 0, 1);
  reads.read(4096, 1, 2);
  assert.equal(reads.isCold(page, 3), true);
  reads.prefetched(page);
  assert.equal(reads.isCold(page, 3), false);
  assert.equal(reads.isCold({ ...page, length: 4097 }, 3), true);
  assert.equal(reads.isCold({ ...page, length: 4097 }, 1002), false);
});
