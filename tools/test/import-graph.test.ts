import assert from "node:assert/strict";
import { test } from "node:test";
import { dependentsOf } from "./import-graph.ts";

test("the dependents of a file come nearest first, once each, also in a cycle", () => {
  const imports = [
    { file: "far.test", target: "index" },
    { file: "index", target: "store" },
    { file: "store", target: "index" },
    { file: "store.test", target: "store" },
    { file: "other.test", target: "other" },
  ];
  const dependents = [...dependentsOf(["store"], imports)];
  assert.deepEqual(dependents, ["store", "index", "store.test", "far.test"]);
});
