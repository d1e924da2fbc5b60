import assert from "node:assert/strict";
import { test } from "node:test";
import { combineLayers } from "./combine.ts";
import { pathOf } from "./names.ts";

/** Each layer is a list of keys. The result has each remaining key, followed by the number of its layer. */
function combined(...layers: string[]): { keys: string; warnings: string } {
  const { settings, warnings } = combineLayers(
    layers.map((layer) => layer.split(" ").map((key) => ({ key, path: pathOf(key, "/") }))),
  );
  return {
    keys: settings.map(({ first, layer }) => `${first.key}:${layer}`).join(" "),
    warnings: warnings.map(({ text }) => text).join("\n"),
  };
}

test("a list is replaced as a whole, and a map with numbers as names is merged", () => {
  for (const [earlier, later, keys] of [
    ["a[0] a[1] b", "a[0]", "b:0 a[0]:1"],
    ["a[0].x a[0].y a[1].x", "a[0].x", "a[0].x:1"],
    ["a[0] a[1]", "a", "a:1"],
    ["a", "a[0]", "a[0]:1"],
    ["a[404] a[500]", "a[503]", "a[404]:0 a[500]:0 a[503]:1"],
    ["a[404] a[500]", "a[0]", "a[404]:0 a[500]:0 a[0]:1"],
    ["a[0] a[404]", "a[0] a[503]", "a[404]:0 a[0]:1 a[503]:1"],
    ["t[7].url t[7].plan", "t[7].plan", "t[7].url:0 t[7].plan:1"],
    ["t[7].a[0] t[7].a[1] t[8].a[0]", "t[7].a[0]", "t[8].a[0]:0 t[7].a[0]:1"],
    ["db/host", "db.host", "db/host:1"],
  ] as const)
    assert.deepEqual(combined(earlier, later), { keys, warnings: "" });
});

test("numbers that fit neither a list nor a map get a warning", () => {
  for (const [earlier, later, keys, warning] of [
    ["a[0] a[2]", "a[0]", "a[0]:1", /"a\[0\]" is treated as a list, which replaces "a\[2\]"/],
    ["a[1]", "a[0]", "a[0]:1", /replaces "a\[1\]"/],
    ["a[0] a[1] a[2]", "a[0] a[2]", "a[0]:1 a[2]:1", /replaces "a\[1\]"/],
    ["a[404]", "a", "a:1", /replaces "a\[404\]"/],
    ["a[0] a[1]", "a[1]", "a[0]:0 a[1]:1", /"a\[1\]" is merged with "a\[0\]" as in a map/],
  ] as const) {
    const result = combined(earlier, later);
    assert.equal(result.keys, keys);
    assert.match(result.warnings, warning);
  }
});

test("a name that only Spring treats as the same gets a warning", () => {
  for (const [earlier, later] of [
    ["max-size", "maxSize"],
    ["my-list[0]", "myList"],
    ["pages/404", "pages[404]"],
    ["t/7/zones", "t[7].zones[0]"],
  ] as const)
    assert.match(combined(earlier, later).warnings, /does not override/);
});
