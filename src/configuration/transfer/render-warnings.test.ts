import assert from "node:assert/strict";
import { test } from "node:test";
import { imported } from "./imported.fixture.ts";

const notesOf = (text: string, name = "a.yaml"): string => imported(text, { name }).notes;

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
