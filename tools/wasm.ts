// npm run wasm: assembles each NAME.wat in src into NAME.wasm.ts. The results are committed, so that
// the sources run without a build. wasm.test.ts checks that they are up to date.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import wabt from "wabt";

export const sources = join(import.meta.dirname, "../src");

/** The text of each generated file, by its path. */
export async function generatedFiles(): Promise<Map<string, string>> {
  const assembler = await wabt();
  const files = new Map<string, string>();
  for (const name of globSync("**/*.wat", { cwd: sources })) {
    const path = join(sources, name);
    const module = assembler.parseWat(name, readFileSync(path, "utf8"));
    module.validate();
    files.set(path.replace(/wat$/, "wasm.ts"), scriptOf(name, module.toBinary({}).buffer));
  }
  return files;
}

function scriptOf(source: string, bytes: Uint8Array): string {
  const numbers = Array.from(bytes, (byte) => ` 0x${byte.toString(16).padStart(2, "0")},`);
  const rows = numbers.join("").match(/(?:.{6}){1,16}/g)!;
  return `// Generated from ${basename(source)} by \`npm run wasm\`. Do not edit.
export const wasmBytes: Uint8Array = new Uint8Array([
 ${rows.join("\n ")}
]);
`;
}

if (import.meta.main) {
  for (const [path, text] of await generatedFiles()) writeFileSync(path, text);
}
