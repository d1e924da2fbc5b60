import assert from "node:assert/strict";
import { test } from "node:test";
import { parseLoopbackAddress } from "./loopback.ts";

test("only loopback addresses are parsed", () => {
  assert.deepEqual(parseLoopbackAddress("80"), { host: "127.0.0.1", port: 80 });
  assert.deepEqual(parseLoopbackAddress(" http://[::1]:0/"), { host: "[::1]", port: 0 });
  for (const text of [
    "",
    "localhost",
    ":80",
    "0.0.0.0:80",
    "[::]:80",
    "127.0.0.256:80",
    "localhost.example:80",
    "65536",
  ]) {
    assert.equal(parseLoopbackAddress(text), undefined, text);
  }
});
