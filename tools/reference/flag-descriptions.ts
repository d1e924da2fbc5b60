// What the reference says about flags and feature gates: the doc comments of their declarations.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { memberFlagPrefix } from "../../src/backup/flags/index.ts";

const sources = join(import.meta.dirname, "../../src");
const docComment = String.raw`^ {2}/\*\*((?:(?!\*/)[^])*)\*/\s*`;

/** The comments that stand before a `declaration`, by the name that it captures. */
function descriptionsIn(files: string, declaration: RegExp, prefix = ""): Record<string, string> {
  const pattern = new RegExp(docComment + declaration.source, "gm");
  const found = globSync(files, { cwd: sources })
    .flatMap((file) => [...readFileSync(join(sources, file), "utf8").matchAll(pattern)])
    .map(([, text, name]) => [prefix + name!, text!.replaceAll(/\s*\n *\*? ?/g, " ").trim()]);
  return Object.fromEntries(found) as Record<string, string>;
}

/** Matches `key: field("name"` and `part("name"`, also inside `withChoices(`. */
const flag = /(?:\w+: )?(?:\w+\(\s*)+"([\w-]+)"/;

/** A flag without an entry gets its line of `etcd --help`. */
export const flagDescriptions: Readonly<Record<string, string>> = {
  ...descriptionsIn("server/config/{flag-table,declarations/*}.ts", flag),
  ...descriptionsIn("backup/flags/index.ts", flag, memberFlagPrefix),
};

export const gateDescriptions: Readonly<Record<string, string>> = descriptionsIn(
  "server/config/feature-gates.ts",
  /([A-Z]\w+):/,
);
