// Finds the test files of each tier, and makes the stages that run them. A file's folder decides its tier.
import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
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

/** Runs files with `node --test`, one on each core. */
export const nodeTest = (name: string, files: readonly string[], ...flags: string[]): Stage => ({
  name,
  command: [
    process.execPath,
    "--test",
    `--test-reporter=${reporter}`,
    `--test-concurrency=${availableParallelism()}`,
    ...flags,
    ...files,
  ],
  // An installed package must find a place for its cache by itself.
  environment: name.startsWith("test/package/") ? {} : compileCache,
  isLive: true,
});

export const testFile = (file: string): Stage => nodeTest(file, [file]);

export const withEnvironment = (stage: Stage, more: Readonly<Record<string, string>>): Stage => ({
  ...stage,
  environment: { ...stage.environment, ...more },
});
