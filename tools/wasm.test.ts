import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { generatedFiles, sources } from "./wasm.ts";

test("the committed WebAssembly is what its text sources give", async () => {
  const paths = globSync("**/*.wasm.ts", { cwd: sources }).map((name) => join(sources, name));
  assert.notDeepEqual(paths, []);
  const committed = new Map(paths.map((path) => [path, readFileSync(path, "utf8")]));
  assert.deepEqual(committed, await generatedFiles(), "run `npm run wasm`");
});
