import assert from "node:assert/strict";
import { test } from "node:test";
import { isTypedValue, whyText } from "./value-types.ts";

test("text that resembles a type is recognized, with the spelling that keeps the type", () => {
  for (const [text, resembles, spelling] of [
    ['["a", "b c"]', "list", '["a","b c"]'],
    ['[\n  1.10,\n  "\\u00e9"\n]\n', "list", '[1.10,"é"]'],
    ["['a', 'b']", "list", undefined],
    ['["a",]', "list", undefined],
    ["false\n", "boolean", "false"],
    ["True", "boolean", "true"],
    [" 5", "number", "5"],
    ["5\u00a0", "number", "5"],
    ["1.50", "number", "1.5"],
    ["+1e3", "number", "1000"],
    ["0.0", "number", "0"],
    ["010", "number", undefined],
    ["0.0005", "number", undefined],
    ["1e-999", "number", undefined],
    ["0.10000000000000000001", "number", undefined],
    ["12345678901234567890", "number", undefined],
  ] as const) {
    assert.deepEqual(whyText(text), { resembles, spelling }, text);
    if (spelling !== undefined) assert.ok(isTypedValue(spelling), spelling);
  }
});

test("typed values and ordinary text resemble nothing", () => {
  for (const text of ["5", "true", '["a"]', "{}", "", " ", "no", "1.2.3", "[::1]", "[%d] %m [x]"])
    assert.equal(whyText(text), undefined, text);
});
