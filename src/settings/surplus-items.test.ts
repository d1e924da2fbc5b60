import assert from "node:assert/strict";
import { test } from "node:test";
import { pathOf } from "./names.ts";
import { surplusItems } from "./surplus-items.ts";

const entriesOf = (names: string) =>
  names.split(" ").map((name) => ({ name, path: pathOf(name, "/") }));

test("only the items past the end of a given list are surplus", () => {
  for (const [stored, wanted, surplus] of [
    ["n[0] n[1] n[2] other[0]", "n[0] n[1]", "n[2]"],
    ["a/n[0]/host a/n[1]/host a/n[1]/port", "a.n[0].host", "a/n[1]/host a/n[1]/port"],
    ["n[0] n[1]", "n", "n[0] n[1]"],
    ["m[404]/n[0] m[404]/n[1] m[500]/n[0]", "m[404]/n[0]", "m[404]/n[1]"],
    ["n[0] n[1] n[2]", "n[1]", ""],
    ["n[0] n[1] n[2]", "n[0] n[2]", ""],
    ["pages[0] pages[404]", "pages[0]", ""],
    ["users[0]/name users[0]/password", "users[0]/name", ""],
    ["n", "n[0]", ""],
  ] as const) {
    const found = surplusItems(entriesOf(stored), entriesOf(wanted));
    assert.equal(found.map(({ name }) => name).join(" "), surplus, `${stored} to ${wanted}`);
  }
});
