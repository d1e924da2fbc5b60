import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { gunzip } from "./gzip.ts";

test("gunzip has a limit and tells damage from size", () => {
  const body = gzipSync(Buffer.alloc(10_000, 1));
  assert.equal((gunzip(body, 10_000) as Uint8Array).length, 10_000);
  assert.equal(gunzip(body, 9_999), "too large");
  assert.equal(gunzip(body.subarray(2), 10_000), "no gzip header");
  assert.equal(gunzip(body.subarray(0, 20), 10_000), "damaged");
});
