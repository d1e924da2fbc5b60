import assert from "node:assert/strict";
import { test } from "node:test";
import type { ImportFile } from "./import-file.ts";
import { yamlTrees } from "./syntax-tree.ts";

function valuesOf(text: string): string[] {
  const refuse = (_line: number, why: string): never => assert.fail(why);
  const [tree] = yamlTrees({ text, refuse } as unknown as ImportFile);
  assert.ok(tree?.kind === "list");
  return tree.items.map((item) => (item.kind === "scalar" ? item.text : item.kind));
}

test("each of thousands of aliases stands for the last anchor before it", () => {
  const numbers = Array.from({ length: 5000 }, (_, at) => String(at));
  assert.deepEqual(
    valuesOf(numbers.map((number) => `- &a ${number}\n- *a\n`).join("")),
    numbers.flatMap((number) => [number, number]),
  );
  assert.throws(() => valuesOf("- *a\n- &a 1\n"), /there is no anchor/);
});
