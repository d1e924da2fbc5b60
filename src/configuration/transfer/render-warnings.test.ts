import assert from "node:assert/strict";
import { test } from "node:test";
import { imported } from "./imported.fixture.ts";

const notesOf = (text: string, name = "a.yaml"): string => imported(text, { name }).notes;

test("an import names each key whose type render would change", () => {
  for (const [values, warning] of [
    [["False", "no", "ON", "[{a: off}]"], /booleans as strings.*"a", "b"$/m],
    [["30.0", "0.0005", "1e3", "0x1F", "1_000", ".inf", "2026-01-01"], /numbers.*"a", "b"$/],
    [[""], /instead of null.*"a", "b"$/],
    [
      ['"123456"', '"false"', '"[]"'],
      /changes their type\. Check how your program reads: "a", "b"$/,
    ],
  ] as const)
    for (const value of values) assert.match(notesOf(`a: ${value}\nb: ${value}\nc: 1`), warning);
  assert.match(notesOf('{"a":30.0}', "a.json"), /numbers.*"a"/);
  for (const text of ["[s]\na = 30.0", "s.a = 30.0"])
    assert.match(notesOf(text, "a.toml"), /numbers.*"s\/a"/);
});

test("values that keep their type get no warning", () => {
  for (const value of ["false", "30", "0.25", '"no"', '""', "10.0.0.1", "30s", '[False, 1.0, "1"]'])
    assert.doesNotMatch(notesOf(`a: ${value}`), /render/);
});

test("an import warns that patterns lose their order, except in a list", () => {
  assert.match(notesOf('r: {"[/admin/**]": a, "[/**]": b}'), /order of names.*admin/);
  assert.match(notesOf("r[/admin/**]=a\nr[/**]=b", "a.properties"), /order of names.*admin/);
  assert.doesNotMatch(notesOf('r: [{"/admin/**": a}, {"/**": b}]\nb: 1'), /order/);
});

test("an import warns of a property that would become a list", () => {
  assert.match(notesOf('a=["x","y"]\nb=5\nc=true\nd=[x]', "a.properties"), /as lists.*: "a"$/);
});

test("an import warns of an empty name, except in a list", () => {
  for (const text of ['loggers: {"": {level: INFO}}', 'units: {"": "", k: kilo}', '"": {a: 1}'])
    assert.match(notesOf(text), /^a.yaml:1: .*an empty name.*as one value/);
  assert.doesNotMatch(notesOf('a: [{"": 1}]'), /empty name/);
});
