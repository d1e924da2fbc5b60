// Runs named commands, and says how long each took and which failed.
import { execFile } from "node:child_process";
import { globSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "..");

export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  /** A test that fails with a server still open never ends. After this time its stage is stopped. */
  readonly minutesMax?: number;
}

const tool = (name: string): string => join(root, "node_modules", ".bin", name);
/** A tool that is a JavaScript file runs on this Node, whatever the machine's own is. */
const script = (name: string, ...args: string[]): string[] => [
  process.execPath,
  tool(name),
  ...args,
];

export const testFiles = (...patterns: string[]): string[] =>
  patterns.flatMap((pattern) => globSync(pattern, { cwd: root })).toSorted();

const reporter = join(root, "tools/test-reporter.ts");

export const nodeTest = (name: string, files: readonly string[], ...flags: string[]): Stage => ({
  name,
  command: [process.execPath, "--test", `--test-reporter=${reporter}`, ...flags, ...files],
});

/** What `npm run ok` checks and CI checks first. */
export const fastStages = (): Stage[] => [
  { name: "format", command: script("oxfmt", "--check", ".") },
  { name: "types of the core", command: script("tsc", "-p", "tsconfig.core.json") },
  { name: "types", command: script("tsc", "-p", "tsconfig.json") },
  { name: "types on Node 20", command: script("tsc", "-p", "tsconfig.package.json") },
  { name: "types of the pages", command: script("tsc", "-p", "tsconfig.pages.json") },
  { name: "lint", command: script("oxlint", "--quiet") },
  { name: "dead code", command: script("knip", "--no-progress") },
  { name: "layers", command: [process.execPath, "tools/layers.ts"] },
  { name: "tidy", command: [process.execPath, "tools/tidy.ts"] },
  { name: "pages", command: [process.execPath, "tools/docs.ts"] },
  {
    ...nodeTest(
      "unit tests",
      testFiles("src/**/*.test.ts", "sim/**/*.test.ts", "tools/**/*.test.ts", "bench/**/*.test.ts"),
      // Node leaves one processor free, which of two is half.
      "--test-concurrency=2",
    ),
    minutesMax: 30,
  },
];

const outputBytesMax = 256 * 1024 * 1024;
/** Without the cache each of some hundred test processes strips the types of the same sources again. */
const cached = { NODE_COMPILE_CACHE: join(root, ".cache/compile"), ...process.env };

/** Prints one line for the stage and its notes, or all output when it fails. Answers whether it passed. */
function runStage({ name, command, minutesMax = 70 }: Stage): Promise<boolean> {
  const [program = "", ...args] = command;
  const startedMs = performance.now();
  return new Promise((resolve) => {
    // An installed package must find a place for its cache by itself.
    const env = name.startsWith("test/package/") ? process.env : cached;
    const options = { cwd: root, env, maxBuffer: outputBytesMax, timeout: minutesMax * 60_000 };
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error?.killed === true) console.log(`${name} did not end in ${minutesMax} minutes`);
      const seconds = (performance.now() - startedMs) / 1000;
      console.log(`${error === null ? "ok  " : "FAIL"} ${name} (${seconds.toFixed(1)} s)`);
      if (error !== null) console.log(stdout + stderr || error.message);
      else for (const [note] of stdout.matchAll(/^NOTE .*/gm)) console.log(note);
      resolve(error === null);
    }).stdin?.end();
  });
}

/** Runs all stages in their order, `lanes` at a time. Answers with the names of those that failed. */
export async function runStages(stages: readonly Stage[], lanes = 1): Promise<string[]> {
  const failed: string[] = [];
  const waiting = stages.values();
  const lane = async (): Promise<void> => {
    for (const stage of waiting) if (!(await runStage(stage))) failed.push(stage.name);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  return failed;
}

/** Prints the closing lines and sets the exit code. */
export function conclude(total: number, failed: readonly string[]): void {
  if (failed.length > 0) console.log(`failed: ${failed.join(", ")}`);
  console.log(`${total - failed.length} passed, ${failed.length} failed`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}
