import assert from "node:assert/strict";
import { test } from "node:test";
import { ChunkReader } from "./chunk-reader.ts";

/** Reads `text` in pieces, through one buffer that is overwritten as a socket's is. */
function read(text: string, pieceBytes: number): [outcome: string | undefined, body: string] {
  const pieces: Uint8Array[] = [];
  const reader = new ChunkReader((bytes) => pieces.push(bytes));
  const shared = Buffer.alloc(pieceBytes);
  let outcome;
  for (let at = 0; at < text.length; at += pieceBytes) {
    outcome = reader.push(shared, shared.write(text.slice(at, at + pieceBytes), "latin1"));
  }
  return [outcome, Buffer.concat(pieces).toString("latin1")];
}

test("a body is the same wherever it is cut", () => {
  const long = "0\r\n\xff".repeat(0x2b00);
  const text = `3\r\nabc\r\n0AC00 ;name=value\r\n${long}\r\n1\r\n\n\r\n0\r\nTrailer: x\r\n\r\n`;
  for (const pieceBytes of [1, 2, 3, 5, 7, 1000, 20_000, 65_536]) {
    assert.deepEqual(read(text, pieceBytes), ["ended", `abc${long}\n`]);
  }
  assert.deepEqual(read("3\r\nab", 4), [undefined, "ab"]);
});

test("nothing is passed on after a malformed line", () => {
  for (const size of ["", "x", "-1", "0x1", " 1", "1\n", "f".repeat(13), `1;${"x".repeat(5000)}`]) {
    assert.deepEqual(read(`${size}\r\na\r\n1\r\nb\r\n`, 3), ["malformed", ""], size);
  }
  assert.deepEqual(read("1\r\na1\r\nb\r\n", 3), ["malformed", "a"]);
});
