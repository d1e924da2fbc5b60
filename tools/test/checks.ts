// The checks that read the source without running it.
import { basename, join } from "node:path";
import { type Outcome, root, runStages, type Stage } from "./stages.ts";

/** Runs a package's program on this Node, whatever the machine's own is. */
const tool = (name: string, path: string, ...args: string[]): Stage => ({
  name,
  command: [process.execPath, join(root, "node_modules", path), ...args],
  // The type checker is written in Go, and would spend a quarter of its time collecting garbage.
  environment: { GOGC: "1000", GOMEMLIMIT: "2GiB" },
});

const types = (name: string, config: string): Stage =>
  tool(
    name,
    "typescript/bin/tsc",
    "-p",
    `${config}.json`,
    // Each further thread works out the same types again.
    "--singleThreaded",
    "--incremental",
    "--tsBuildInfoFile",
    `.cache/${basename(config)}.tsbuildinfo`,
  );

/** The checks of `npm test`, the slowest first. */
export const quickChecks: readonly Stage[] = [
  types("types", "tsconfig"),
  tool("lint", "oxlint/bin/oxlint", "--quiet"),
  tool("format", "oxfmt/bin/oxfmt", "--check", "."),
  types("types of the core", "tools/typescript/core"),
  { name: "layers", command: [process.execPath, "tools/layers.ts"] },
  { name: "tidy", command: [process.execPath, "tools/tidy.ts"] },
  { name: "docs", command: [process.execPath, "tools/docs.ts"] },
];

export const checks: readonly Stage[] = [
  ...quickChecks,
  types("types on Node 20", "tools/typescript/package"),
  types("types of the pages", "tools/typescript/pages"),
  tool("dead code", "knip/bin/knip.js", "--no-progress"),
];

/** Runs `tests` only if every one of `first` has passed. */
export async function runAfterChecks(
  first: readonly Stage[],
  tests: readonly Stage[],
): Promise<Outcome[]> {
  const outcomes = await runStages(first);
  if (outcomes.every(({ hasPassed }) => hasPassed))
    return [...outcomes, ...(await runStages(tests))];
  console.log("The static checks failed, so no test has run.");
  return outcomes;
}
