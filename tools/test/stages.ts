// Runs named commands, and says how long each took, which failed, and which tests were skipped.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";

export const root = join(import.meta.dirname, "../..");

export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Prints each line of output as it comes. Otherwise output is printed only after a failure. */
  readonly isLive?: boolean;
  /** A stage that hangs is stopped after this time. */
  readonly minutesMax?: number;
}

export interface Outcome {
  readonly name: string;
  readonly hasPassed: boolean;
  readonly wallSeconds: number;
  /** Of the stage and of the processes that it waited for. Unknown on Windows, and after a kill. */
  readonly cpuSeconds: number | undefined;
  /** The reason of each skipped test. */
  readonly skips: readonly string[];
  /** The output of a stage that failed. */
  readonly output?: readonly string[];
}

const linesKeptMax = 2000;
const linesRepeatedMax = 20;
const isFailureLine = (line: string): boolean => /^FAIL \S+:\d+: /.test(line);
const isPosix = process.platform !== "win32";

/** Node cannot ask for a child's processor time. The shell's `times` prints it, here to descriptor 3. */
const timed = ["/bin/sh", "-c", '"$@" 3>&-; status=$?; times >&3; exit $status', "sh"];

/** Adds up the output of `times`, such as "0m1.25s 0m0.50s". */
function secondsOf(times: string): number | undefined {
  const parts = [...times.matchAll(/(\d+)m(\d+)[.,](\d+)s/g)];
  if (parts.length === 0) return undefined;
  const seconds = parts.map(([, m, s, fraction]) => 60 * Number(m) + Number(`${s}.${fraction}`));
  return seconds.reduce((sum, each) => sum + each);
}

/** Each stage leads a process group, so that the servers that it leaves behind end with it. */
const children = new Set<ChildProcess>();

function killGroup(child: ChildProcess): void {
  try {
    if (isPosix && child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    else child.kill();
  } catch {
    // The group has ended by itself.
  }
}

process.on("exit", () => children.forEach(killGroup));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(130));

/** Runs the stage, and prints one line for it. */
export async function runStage(stage: Stage): Promise<Outcome> {
  const { name, command, environment, isLive = false, minutesMax = 30 } = stage;
  const [program = "", ...args] = isPosix ? [...timed, ...command] : command;
  const startedMs = performance.now();
  const child = spawn(program, args, {
    cwd: root,
    env: { ...process.env, ...environment },
    stdio: ["ignore", "pipe", "pipe", "pipe"],
    detached: isPosix,
  });
  children.add(child);
  const kept: string[] = [];
  const skips: string[] = [];
  let times = "";
  let hasFailed = false;
  const take = (line: string): void => {
    const reason = /^SKIP .*\t(.*)$/.exec(line)?.[1];
    if (reason !== undefined) skips.push(reason);
    hasFailed ||= isFailureLine(line);
    if (isLive) console.log(line);
    else if (kept.push(line) > linesKeptMax) kept.shift();
  };
  for (const [descriptor, input] of child.stdio.entries()) {
    if (!(input instanceof Readable)) continue;
    createInterface({ input }).on("line", descriptor === 3 ? (line) => (times += line) : take);
  }
  const timer = setTimeout(() => {
    console.log(`${name} did not end in ${minutesMax} minutes`);
    hasFailed = true;
    killGroup(child);
    // A server in a group of its own would keep the pipes open.
    for (const stream of child.stdio) stream?.destroy();
  }, minutesMax * 60_000);
  child.once("error", (error) => console.log(`${name}: ${error.message}`));
  child.once("exit", () => killGroup(child));
  const code = await new Promise((resolve) => child.once("close", resolve));
  clearTimeout(timer);
  children.delete(child);
  const outcome: Outcome = {
    name,
    hasPassed: code === 0 && !hasFailed,
    wallSeconds: (performance.now() - startedMs) / 1000,
    cpuSeconds: secondsOf(times),
    skips,
  };
  console.log(`${outcome.hasPassed ? "ok  " : "FAIL"} ${describe(outcome)}`);
  if (outcome.hasPassed || kept.length === 0) return outcome;
  console.log(kept.join("\n"));
  return { ...outcome, output: kept };
}

function describe({ name, wallSeconds, cpuSeconds, skips }: Outcome): string {
  const cpu = cpuSeconds === undefined ? "" : `, CPU ${cpuSeconds.toFixed(1)} s`;
  const skipped = skips.length === 0 ? "" : `, ${skips.length} skipped`;
  return `${name} (${wallSeconds.toFixed(1)} s${cpu}${skipped})`;
}

/** Runs the stages one after another. */
export async function runStages(stages: readonly Stage[]): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const stage of stages) outcomes.push(await runStage(stage));
  return outcomes;
}

/** Lists the skipped tests by reason, with their number in each file. */
export function skipSummary(outcomes: readonly Outcome[]): string[] {
  const skips = outcomes.flatMap(({ name, skips: all }) => all.map((reason) => ({ name, reason })));
  return [...Map.groupBy(skips, ({ reason }) => reason)].flatMap(([reason, tests]) => {
    const files = [...Map.groupBy(tests, ({ name }) => name)];
    const lines = files.map(([name, { length }]) => `  ${name} (${length})`);
    return [`${tests.length} skipped: ${reason}`, ...lines.toSorted()];
  });
}

/** Repeats the beginning of each failure, because CI services keep only the end of a long log. */
export function failureSummary(outcomes: readonly Outcome[]): string[] {
  return outcomes.flatMap(({ name, output }) => {
    if (output === undefined) return [];
    const first = Math.max(0, output.findIndex(isFailureLine));
    return [`${name}:`, ...output.slice(first, first + linesRepeatedMax)];
  });
}

/** Prints the closing lines and sets the exit code. Under `CI` a skipped test fails the run. */
export function conclude(outcomes: readonly Outcome[]): void {
  const failed = outcomes.filter(({ hasPassed }) => !hasPassed).map(({ name }) => name);
  const skipped = outcomes.flatMap(({ skips }) => skips).length;
  const cpuSeconds = outcomes.reduce((sum, outcome) => sum + (outcome.cpuSeconds ?? 0), 0);
  for (const line of [...skipSummary(outcomes), ...failureSummary(outcomes)]) console.log(line);
  if (failed.length > 0) console.log(`failed: ${failed.join(", ")}`);
  const counts = `${outcomes.length - failed.length} passed, ${failed.length} failed`;
  const skips = skipped > 0 ? `, ${skipped} tests skipped` : "";
  const cpu = isPosix ? `, CPU ${cpuSeconds.toFixed(0)} s` : "";
  console.log(`${counts}${skips} (${process.uptime().toFixed(0)} s${cpu})`);
  const hasPassed = failed.length === 0 && (skipped === 0 || process.env["CI"] !== "true");
  process.exitCode = hasPassed ? 0 : 1;
}
