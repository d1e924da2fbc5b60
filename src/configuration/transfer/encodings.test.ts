import assert from "node:assert/strict";
import { test } from "node:test";
import { parseImport } from "./import.ts";
import { imported } from "./imported.fixture.ts";
import { isWarning, noteText } from "./notes.ts";

const name = "app.properties";
const lineOf = (hex: string): Buffer => Buffer.concat([Buffer.from("a="), Buffer.from(hex, "hex")]);

const foreign = [
  ["gbk", "d6d0cec4", "中文"],
  ["gbk", "cac7", "是"],
  ["gbk", "415049bcfc", "API键"],
  ["gbk", "d3c3bba74944", "用户ID"],
  ["big5", "a4a4a4e5", "中文"],
  ["shift_jis", "93fa967b", "日本"],
  ["euc-kr", "c7d1b1db", "한글"],
  ["windows-1251", "cde5f2", "Нет"],
  ["windows-1251", "cff0e8e2e5f2", "Привет"],
  ["latin1", "4772f6df65", "Größe"],
  ["windows-1252", "352080", "5 €"],
] as const;

test("other encodings are refused without their name, and read with it", () => {
  for (const [encoding, hex, text] of foreign) {
    assert.throws(() => imported(lineOf(hex), { name }), /:1: .*--encoding/, text);
    for (const each of [name, "app.env"])
      assert.deepEqual(imported(lineOf(hex), { name: each, encoding }).keys, { a: text });
  }
});

test("a file that does not fit its named encoding is refused", () => {
  assert.throws(() => imported(lineOf("d620"), { name, encoding: "gbk" }), /not gbk text/);
  assert.throws(() => imported(lineOf("e9"), { name, encoding: "utf-8" }), /not utf-8 text/);
  const third = Buffer.from("a=1\rb=2\r\nc=\xe9", "latin1");
  assert.throws(() => imported(third, { name }), /properties:3: .*--encoding latin1/);
  assert.deepEqual(imported("\ufeffa=中文", { name, encoding: "gbk" }).keys, { a: "中文" });
});

test("an encoding that is named for several files does not garble one in UTF-8", () => {
  const several = { name, encoding: "latin1", isOneOfSeveral: true };
  assert.throws(() => imported("a=München", several), /looks like UTF-8.*every file/);
  assert.deepEqual(imported("a=Munich", several).keys, { a: "Munich" });
  assert.deepEqual(imported(lineOf("4bf66c6e"), several).keys, { a: "Köln" });
  assert.deepEqual(imported("\ufeffa=München", several).keys, { a: "München" });
});

test("a single file is read in its named encoding, with a warning if it is also UTF-8", () => {
  const { keys, notes } = parseImport(lineOf("c3a9"), { name, encoding: "gbk" });
  assert.equal(Buffer.from(keys[0]!.value!).toString(), "茅");
  assert.match(notes.filter(isWarning).map(noteText).join(), /looks like UTF-8/);
});
