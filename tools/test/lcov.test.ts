import assert from "node:assert/strict";
import { test } from "node:test";
import { codeLines, linesRun } from "./lcov.ts";

test("a line has run if any report says so", () => {
  const run = linesRun([
    "TN:\nSF:a.ts\nDA:1,10\nDA:2,0\nDA:3,0\nSF:b.ts\nDA:3,1\n",
    "SF:a.ts\nDA:1,0\nDA:2,1\n",
  ]);
  assert.deepEqual(Object.fromEntries(run), { "a.ts": new Set([1, 2]), "b.ts": new Set([3]) });
});

test("comments, blank lines and brackets are not code", () => {
  assert.deepEqual(codeLines("// a\n/**\n * b\n */\n*steps() {\n\n  yield; // c\n}\n"), [5, 7]);
});
