import assert from "node:assert/strict";
import { test } from "node:test";
import { OutputBuffer, recycleChunks } from "./output-buffer.ts";

test("a short message to a thousand connections takes no whole chunk for each", () => {
  const outputs = Array.from({ length: 1000 }, () => new OutputBuffer());
  for (const [at, output] of outputs.entries()) output.append(Buffer.from(`event ${at}`));
  assert.ok(outputs.reduce((sum, { chunk }) => sum + chunk.length, 0) <= 1000 * 512);
  for (const [at, output] of outputs.entries()) {
    const { segments, chunks } = output.take();
    assert.equal(Buffer.concat(segments).toString(), `event ${at}`);
    assert.deepEqual(chunks, []);
  }
});

test("a write that outgrows its short buffer is whole, and the next one is in one piece", () => {
  const output = new OutputBuffer();
  const parts = Array.from({ length: 100 }, (_, at) => Buffer.alloc(100, at));
  for (const pieces of [2, 1]) {
    for (const part of parts) output.append(part);
    const { segments, chunks } = output.take();
    assert.deepEqual(Buffer.concat(segments), Buffer.concat(parts));
    assert.equal(segments.length, pieces);
    recycleChunks(chunks);
  }
});
