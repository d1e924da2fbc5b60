// node run-tests.ts '{"mutant":…}' FILE…: runs test files in this process, and exits at the first failure.
import { readFileSync } from "node:fs";
import { enableCompileCache, registerHooks } from "node:module";
import { afterEach } from "node:test";
import { pathToFileURL } from "node:url";
import type { Mutant } from "./mutants.ts";

const [json, ...files] = process.argv.splice(2);
const { mutant } = JSON.parse(json!) as { mutant?: Mutant };

enableCompileCache(".cache/compile");
if (mutant !== undefined) {
  const { file, offset, original, replacement } = mutant;
  const text = readFileSync(file, "utf8");
  const source = text.slice(0, offset) + replacement + text.slice(offset + original.length);
  const { href } = pathToFileURL(file);
  registerHooks({
    load: (url, context, next) => ({ ...next(url, context), ...(url === href && { source }) }),
  });
}
afterEach((context) => {
  if ("passed" in context && !context.passed) process.exit(1);
});
for (const file of files) await import(pathToFileURL(file).href);
