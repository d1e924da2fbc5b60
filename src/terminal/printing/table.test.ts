import assert from "node:assert/strict";
import { test } from "node:test";
import { tableText } from "./index.ts";

test("a table has its names centred in capitals and its values at the right", () => {
  const text = tableText(["hash", "hash revision"], [["455862527", "11"]]);
  assert.equal(
    text,
    [
      "┌───────────┬───────────────┐",
      "│   HASH    │ HASH REVISION │",
      "├───────────┼───────────────┤",
      "│ 455862527 │            11 │",
      "└───────────┴───────────────┘",
      "",
    ].join("\n"),
  );
});

test("a wide character takes two columns", () => {
  assert.match(tableText(["name"], [["名前"], ["x"]]), /│ 名前 │\n│ {4}x │/);
});
