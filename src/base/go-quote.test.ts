import assert from "node:assert/strict";
import { test } from "node:test";
import { bytesFromLatin1, encodeUtf8, quoteBytes, quoteCharacter, quoteText } from "./index.ts";

// Each line is what Go 1.26 prints for `%q`.
const texts: readonly (readonly [string, string])[] = [
  [`a'b"c\\`, String.raw`"a'b\"c\\"`],
  [
    "\x00\x1f\x7f\u00a0é\u200b😀\u{e0001}\ufeff",
    '"\\x00\\x1f\\x7f\\u00a0é\\u200b😀\\U000e0001\\ufeff"',
  ],
  ["\u2028 \u3000x\ufffd", '"\\u2028 \\u3000x\ufffd"'],
];

test("text is quoted as Go's %q quotes it, and so are its bytes", () => {
  for (const [text, quoted] of texts) {
    assert.equal(quoteText(text), quoted);
    assert.equal(quoteBytes(encodeUtf8(text)), quoted);
  }
});

test("each invalid UTF-8 byte is escaped separately", () => {
  const octets = bytesFromLatin1("\xff\xc3(\xe0\x80\x80\xed\xa0\x80");
  assert.equal(quoteBytes(octets), String.raw`"\xff\xc3(\xe0\x80\x80\xed\xa0\x80"`);
});

test("a single character is printed in single quotes", () => {
  const quoted = ["'", '"', "é", "\n"].map((character) => quoteCharacter(character));
  assert.deepEqual(quoted, [String.raw`'\''`, `'"'`, "'é'", String.raw`'\n'`]);
});
