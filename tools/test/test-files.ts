// Finds the test files of each tier, and makes the stages that run them. A file's folder decides its tier.
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { root, type Stage } from "./stages.ts";

/** Paths from the repository's root, with `/` on every system. */
export const filesMatching = (pattern: string): string[] =>
  globSync(pattern, { cwd: root })
    .map((file) => file.replaceAll("\\", "/"))
    .toSorted();

export const unitTests = (): string[] => filesMatching("{src,sim,tools,bench}/**/*.test.ts");
export const longTests = (): string[] => filesMatching("test/long/**/*.test.ts");
export const integrationTests = (): string[] =>
  filesMatching("test/**/*.test.ts").filter((file) => !file.startsWith("test/long/"));

/** Keeps the stages whose name has one of the words. Without words it keeps all. */
export function selected(stages: readonly Stage[], words: readonly string[]): readonly Stage[] {
  if (words.length === 0) return stages;
  const found = stages.filter(({ name }) => words.some((word) => name.includes(word)));
  if (found.length > 0) return found;
  console.error(`no test has "${words.join('" or "')}" in its path`);
  return process.exit(2);
}

const reporter = pathToFileURL(join(import.meta.dirname, "reporter.ts")).href;

/** Without this cache, each of some hundred processes strips the types of the same sources again. */
const compileCache = { NODE_COMPILE_CACHE: join(root, ".cache/compile") };

/** Runs a test file in one process. `node --test` would start a second one for it. */
export const testFile = (file: string, ...flags: string[]): Stage => ({
  name: file,
  command: [process.execPath, `--test-reporter=${reporter}`, ...flags, file],
  // An installed package must find a place for its cache by itself.
  environment: {
    QUORATE_REPORTS_SKIPS: "1",
    ...(!file.startsWith("test/package/") && compileCache),
  },
});

export const withEnvironment = (stage: Stage, more: Readonly<Record<string, string>>): Stage => ({
  ...stage,
  environment: { ...stage.environment, ...more },
});
