import assert from "node:assert/strict";
import { test } from "node:test";
import { cyclesIn, importsOf } from "./imports.ts";

const edges = (...pairs: string[]): { file: string; target: string }[] =>
  pairs.map((pair) => ({ file: pair.charAt(0), target: pair.charAt(1) }));

test("imports and re-exports are found, also over several lines", () => {
  const source =
    'import type { A } from "./a.ts";\nexport {\n  type B,\n} from "../b.ts";\nimport "c";';
  const found = importsOf("x/y/z.ts", source).map(({ target, isTypeOnly }) => [target, isTypeOnly]);
  assert.deepEqual(found, [
    ["x/y/a.ts", true],
    ["c", false],
    ["x/b.ts", false],
  ]);
});

test("import() is found, but not in a comment or a string", () => {
  const source = [
    'const run = async () => (await import(\n"./a.ts")).run(<p />);',
    '// import("./b.ts")',
    'const script = `\nimport "./c.ts";`;',
  ].join("\n");
  const found = importsOf("x/z.tsx", source).map(({ target, isDynamic }) => [target, isDynamic]);
  assert.deepEqual(found, [["x/a.ts", true]]);
});

test("a file that does not parse is an error, and not a file without imports", () => {
  assert.throws(() => importsOf("x.ts", "import { from"), /cannot parse x\.ts/);
});

test("two ways to one file are no cycle", () => {
  assert.deepEqual(cyclesIn(edges("ab", "ac", "bd", "cd")), []);
});

test("a cycle is reported without the files that only lead to it", () => {
  assert.deepEqual(cyclesIn(edges("ab", "bc", "cd", "db")), [["b", "c", "d", "b"]]);
});
