import assert from "node:assert/strict";
import { test } from "node:test";
import { yamlValue } from "./yaml-document.ts";

test("an anchor may be used often, but aliases may not multiply without bound", () => {
  assert.deepEqual(yamlValue(`[&a x${", *a".repeat(200)}]`), Array(201).fill("x"));
  const levels = Array.from({ length: 9 }, (_, at) => `- &a${at + 1} [${`*a${at}, `.repeat(9)}]`);
  assert.throws(() => yamlValue(["- &a0 x", ...levels].join("\n")), /alias/);
});
