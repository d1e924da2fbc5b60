import assert from "node:assert/strict";
import { test } from "node:test";
import { compareBytes, encodeUtf8 } from "../../base/index.ts";
import { compareNames } from "./state.ts";

test("names sort by their bytes in UTF-8, as in Go", () => {
  const letters = ["", "A", "a", "é", "\ud7ff", "\ue000", "\uffff", "😀", "😁", "\u{10ffff}"];
  const names = letters.flatMap((first) => letters.map((second) => first + second));
  for (const a of names) {
    for (const b of names) {
      const expected = Math.sign(compareBytes(encodeUtf8(a), encodeUtf8(b)));
      assert.equal(Math.sign(compareNames(a, b)), expected, `${a} and ${b}`);
    }
  }
});
