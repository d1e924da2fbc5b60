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

/** A test's process is short and shares its core, so early and parallel collections only cost time. */
const collectLate = ["--initial-old-space-size=400", "--single-threaded-gc"];

/** Runs a test file in one process. `node --test` would start a second one for it. */
export const testFile = (file: string, ...flags: string[]): Stage => ({
  name: file,
  command: [process.execPath, ...collectLate, `--test-reporter=${reporter}`, ...flags, file],
  // An installed package must find a place for its cache by itself.
  environment: {
    QUORATE_REPORTS_SKIPS: "1",
    ...(!file.startsWith("test/package/") && compileCache),
  },
});

/**
 * The test files below each of these folders share a process. None of them may leave global state changed.
 * Files that run long gain little from it, and would hold up the others.
 */
const sharing = [
  /^(src\/(io|server)\/[^/]+|src\/[^/]+|sim|bench|tools)\//,
  /^(test\/(bbolt|client|deploy|integration\/[^/]+|proxy|raft|released|sim|e2e\/(ctl|utl)))\//,
  // These two test one build.
  /^test\/package\/(?=install|release)/,
];

/** Makes one stage for each folder whose files share a process, and one for each other file. */
export function testStages(files: readonly string[]): Stage[] {
  const nameOf = (file: string): string =>
    sharing.map((pattern) => pattern.exec(file)?.[0]).find(Boolean) ?? file;
  return [...Map.groupBy(files, nameOf)].map(([name, group]) =>
    group.length === 1 ? testFile(group[0]!) : together(name, group),
  );
}

export function together(name: string, files: readonly string[]): Stage {
  const stage = testFile(files[0]!);
  const command = [...stage.command.slice(0, -1), "tools/test/together.ts", ...files];
  return { ...stage, name, command };
}

export const withEnvironment = (stage: Stage, more: Readonly<Record<string, string>>): Stage => ({
  ...stage,
  environment: { ...stage.environment, ...more },
});
