// Finds the files that import a file, directly or through others.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Import, importsOf } from "../imports.ts";
import { root } from "./stages.ts";
import { filesMatching } from "../files.ts";

type Edge = Pick<Import, "file" | "target">;

/** Every import of the repository that exists at run time. */
export const projectImports = (): Edge[] =>
  filesMatching("{src,sim,test,tools,bench}/**/*.{ts,tsx,mjs}")
    .flatMap((file) => importsOf(file, readFileSync(join(root, file), "utf8")))
    .filter(({ isLocal, isTypeOnly }) => isLocal && !isTypeOnly);

/** Returns `files` and all that import them, the nearest first. */
export function dependentsOf(files: readonly string[], imports: readonly Edge[]): Set<string> {
  const byTarget = Map.groupBy(imports, ({ target }) => target);
  const found = new Set(files);
  // A set's iterator also visits what is added meanwhile, so this is a breadth-first search.
  for (const target of found) for (const { file } of byTarget.get(target) ?? []) found.add(file);
  return found;
}
