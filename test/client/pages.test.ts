// Runs each TypeScript example of the client's pages, and compares its output with the page. An example
// may use the first one's `etcd`, and earlier imports.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "../e2e/command.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";

const example = /^```ts\n([\s\S]*?)^```$(?:\n\n```text\n([\s\S]*?)^```$)?/gm;
const importLine = /^import .* from "[^"]+";\n/gm;

/** Joins all examples into one program, which prints a marker line before each. */
function programOf(examples: readonly string[], endpoint: string): string {
  const imports = new Set(examples.flatMap((code) => code.match(importLine) ?? []));
  const blocks = examples.map((code, at) => {
    const body = code.replaceAll(importLine, "");
    // All examples share the first one's client.
    return `console.log("example ${at}");\n${at === 0 ? body : `{\n${body}}\n`}`;
  });
  return [...imports, ...blocks]
    .join("")
    .replaceAll('"quorate/client"', JSON.stringify(join(projectRoot, "src/client/index.ts")))
    .replaceAll("127.0.0.1:2379", endpoint);
}

for (const page of ["client.md", "from-etcd3.md"]) {
  test(`the examples of ${page} print what it says`, async () => {
    const text = readFileSync(join(projectRoot, "docs", page), "utf8");
    const examples = [...text.matchAll(example)].map(([, code = "", prints = ""]) => ({
      code,
      prints,
    }));
    assert.ok(examples.length > 0);
    const folder = mkdtempSync(join(tmpdir(), "quorate-page-"));
    try {
      await using server = await ServerProcess.start({ kind: "quorate" });
      const file = join(folder, "page.ts");
      const codes = examples.map(({ code }) => code);
      writeFileSync(file, programOf(codes, server.endpoint));
      const done = await run(process.execPath, [file], { directory: folder });
      assert.deepEqual([done.code, done.stderr], [0, ""]);
      const expected = examples.map(({ prints }, at) => `example ${at}\n${prints}`).join("");
      assert.equal(done.stdout, expected);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
}
