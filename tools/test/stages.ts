// Runs named commands, and says how long each took and which failed.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";

export const root = join(import.meta.dirname, "../..");

export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Prints each line of output as it comes. Otherwise output is printed only after a failure. */
  readonly isLive?: boolean;
  /** A test that fails with a server still open never ends. After this time its stage is stopped. */
  readonly minutesMax?: number;
}

const linesKeptMax = 2000;

/** Prints one line for the stage, and resolves to whether it passed. */
async function runStage(stage: Stage): Promise<boolean> {
  const { name, command, environment, isLive = false, minutesMax = 30 } = stage;
  const [program = "", ...args] = command;
  const startedMs = performance.now();
  const child = spawn(program, args, {
    cwd: root,
    env: { ...process.env, ...environment },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const kept: string[] = [];
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => {
      if (isLive) console.log(line);
      else if (kept.push(line) > linesKeptMax) kept.shift();
    });
  }
  const timer = setTimeout(() => {
    console.log(`${name} did not end in ${minutesMax} minutes`);
    child.kill();
    // A server that the stage left behind would keep the pipes open.
    child.stdout.destroy();
    child.stderr.destroy();
  }, minutesMax * 60_000);
  const hasPassed = await new Promise<boolean>((resolve) => {
    child.once("error", (error) => console.log(`${name}: ${error.message}`));
    child.once("close", (code) => resolve(code === 0 && !child.killed));
  });
  clearTimeout(timer);
  const seconds = (performance.now() - startedMs) / 1000;
  console.log(`${hasPassed ? "ok  " : "FAIL"} ${name} (${seconds.toFixed(1)} s)`);
  if (!hasPassed && kept.length > 0) console.log(kept.join("\n"));
  return hasPassed;
}

/**
 * Runs the stages in their order, `concurrency` at a time. Resolves to the names of those that failed.
 * With `bails`, no further stage begins after a failure.
 */
export async function runStages(
  stages: readonly Stage[],
  concurrency = 1,
  { bails = false } = {},
): Promise<string[]> {
  const failed: string[] = [];
  const waiting = stages.values();
  const work = async (): Promise<void> => {
    for (const stage of waiting) {
      if (bails && failed.length > 0) return;
      if (!(await runStage(stage))) failed.push(stage.name);
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return failed;
}

/** Prints the closing lines and sets the exit code. Under `CI` a skipped stage fails the run. */
export function conclude(ran: number, failed: readonly string[], skipped = 0): void {
  if (failed.length > 0) console.log(`failed: ${failed.join(", ")}`);
  const skips = skipped > 0 ? `, ${skipped} skipped` : "";
  console.log(`${ran - failed.length} passed, ${failed.length} failed${skips}`);
  const hasPassed = failed.length === 0 && (skipped === 0 || process.env["CI"] !== "true");
  process.exitCode = hasPassed ? 0 : 1;
}
