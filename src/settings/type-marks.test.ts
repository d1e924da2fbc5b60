import assert from "node:assert/strict";
import { test } from "node:test";
import { checkedTreeOf, jsonText } from "./json.ts";
import { layerOf } from "./layers.ts";
import { settingsOf } from "./settings.ts";
import { markChangesOf } from "./type-marks.ts";
import { readAs, typeForSchema, type ValueType } from "./typed-values.ts";

function rendered(...layers: Record<string, string>[]): string {
  const read = layers.map((keys) =>
    layerOf(
      { kind: "prefix", key: "p/", isOptional: true },
      Object.entries(keys).map(([name, value]) => ({
        key: Buffer.from(`p/${name}`),
        name: Buffer.from(name),
        value: Buffer.from(value),
      })),
    ),
  );
  const { settings } = settingsOf(read, { separator: "/", nameOf: (name) => name });
  return jsonText(checkedTreeOf(settings), { isAllStrings: false }).replaceAll(/\s/g, "");
}

test("a mark gives its key a type, and is not a setting itself", () => {
  const keys = { a: "123456", "a~string/": "", b: "False", "b~boolean/": "", c: "", "c~null/": "" };
  assert.equal(rendered(keys), '{"a":"123456","b":false,"c":null}');
});

test("a mark is ignored if its key is absent, in another layer, or cannot be read as it", () => {
  assert.equal(rendered({ a: "many", "a~number/": "", "b~string/": "" }), '{"a":"many"}');
  assert.equal(rendered({ a: "1", "a~string/": "" }, { a: "2" }), '{"a":2}');
  assert.equal(rendered({ a: "true", "a~number/": "" }), '{"a":true}');
});

test("a number keeps its digits and its fraction in every spelling", () => {
  const spellings = {
    "30.0": "30.0",
    "+.5": "0.5",
    "5.": "5.0",
    "1_000": "1000",
    "-0x1F": "-31",
    "0755": "493",
    "09": "9",
    "1E+3": "1E+3",
    "12345678901234567890": "12345678901234567890",
  };
  for (const [text, json] of Object.entries(spellings)) assert.equal(readAs(text, "number"), json);
  for (const text of ["", ".", "1.2.3", " 1", "1\n", "0x", "1e", ".inf", "NaN", "1-2"])
    assert.equal(readAs(text, "number"), undefined, text);
});

test("an empty map or null yields to its children, but cannot clear an earlier map", () => {
  assert.equal(rendered({ flags: "{}", "flags/a": "1" }), '{"flags":{"a":1}}');
  assert.equal(rendered({ flags: "", "flags~null/": "" }, { "flags/a": "1" }), '{"flags":{"a":1}}');
  assert.throws(() => rendered({ "flags/a": "1" }, { flags: "{}" }), /both a value and a map/);
  assert.throws(() => rendered({ f: "{}", "f~string/": "", "f/a": "1" }), /both a value and a map/);
});

test("a writer stores a mark only where the spelling gives another type", () => {
  const changes = (text: string | undefined, type: ValueType | undefined, stored: ValueType[]) =>
    markChangesOf(
      { key: Buffer.from("a"), value: text === undefined ? text : Buffer.from(text), type },
      stored,
    ).map(({ key, value }) => `${value ? "put" : "delete"} ${String(Buffer.from(key))}`);
  assert.deepEqual(changes("80", "number", []), []);
  assert.deepEqual(changes("80", "string", []), ["put a~string/"]);
  assert.deepEqual(changes("80", "string", ["string"]), []);
  assert.deepEqual(changes("8.0", "number", ["string"]), ["delete a~string/", "put a~number/"]);
  assert.deepEqual(changes("81", undefined, ["string"]), []);
  assert.deepEqual(changes("x", undefined, ["number"]), ["delete a~number/"]);
  assert.deepEqual(changes(undefined, undefined, ["null"]), ["delete a~null/"]);
});

test("a schema changes a type only if it excludes it, and the spelling is unambiguous", () => {
  assert.equal(typeForSchema({ text: "123456" }, ["string"]), "string");
  assert.equal(typeForSchema({ text: "0" }, ["number", "string"]), "number");
  assert.equal(typeForSchema({ text: "0.0005" }, ["number"]), "number");
  assert.equal(typeForSchema({ text: "010" }, ["number"]), "string");
  assert.equal(typeForSchema({ text: '["v3"]', type: "array" }, ["string"]), "array");
});
