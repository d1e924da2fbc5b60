import assert from "node:assert/strict";
import { test } from "node:test";
import { mutantAt, relocated } from "./mutants.ts";

const source = "one();\nif (a < b) go();\ntwo();\nif (a < b) go();\n";
const start = source.lastIndexOf("a < b");
const mutant = mutantAt("x.ts", source, { start, end: start + 5 }, "true");

test("a mutant follows its line, also past an equal line", () => {
  const changed = `zero();\nzero();\nzero();\nzero();\n${source.replace("two", "three")}`;
  const moved = relocated(mutant, changed)!;
  assert.deepEqual([moved.line, moved.offset], [8, changed.lastIndexOf("a < b")]);
  assert.deepEqual(relocated(moved, source), mutant);
});

test("a mutant is given up when its line has changed, or cannot be told from a new one", () => {
  assert.equal(relocated(mutant, source.replaceAll("go", "run")), undefined);
  assert.equal(relocated(mutant, `if (a < b) go();\n${source}`), undefined);
});
