import assert from "node:assert/strict";
import { test } from "node:test";
import { PartReader } from "./part-reader.ts";

test("messages keep their bytes and boundaries, however the body is split into chunks", () => {
  const messages = ["", "a", "a longer one", "", "the last"];
  const body = Buffer.concat(
    messages.map((text) => Buffer.from([0, 0, 0, 0, text.length, ...Buffer.from(text)])),
  );
  for (let size = 1; size <= body.length; size++) {
    const got: { total: number; text: string }[] = [];
    const onPart = (_flag: number, part: Uint8Array, total: number | undefined): void => {
      if (total !== undefined) got.push({ total, text: "" });
      got.at(-1)!.text += Buffer.from(part).toString();
    };
    const reader = new PartReader({
      isDone: false,
      admits: () => true,
      onPart,
      onMessage: (flag, bytes, start, end) => onPart(flag, bytes.subarray(start, end), end - start),
    });
    for (let at = 0; at < body.length; at += size)
      reader.push(body, at, Math.min(body.length, at + size));
    assert.deepEqual(
      got,
      messages.map((text) => ({ total: text.length, text })),
    );
  }
});
