// Runs named commands, and says how long each took, which failed, and which tests were skipped.
import { type ChildProcess, spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { eventOf } from "./reporter.ts";

export const root = join(import.meta.dirname, "../..");

export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Prints each line of output as it comes. Otherwise output is printed only after a failure. */
  readonly isLive?: boolean;
  /** A stage that hangs is stopped after this time. */
  readonly minutesMax?: number;
  /** Without this, a skipped test fails the stage. */
  readonly maySkip?: boolean;
  /** The long tier and the gate run no other stage at the same time. */
  readonly runsAlone?: boolean;
}

export interface Outcome {
  readonly name: string;
  readonly hasPassed: boolean;
  /** The caller's signal ended the stage before any test had failed. */
  readonly wasStopped?: boolean;
  /** The reason of each skipped test. */
  readonly skips: readonly string[];
  /** The cases that a test has reported with the diagnostic "not judged: CASE". */
  readonly unjudged?: readonly string[];
  /** The output of a stage that failed. */
  readonly output?: readonly string[];
  /** The names and errors of its failed tests. */
  readonly failures?: readonly string[];
  readonly seconds: number;
}

/** The cores that a run uses. With more, memory and ports would become the limit. */
export const coreCount: number = Math.min(availableParallelism(), 8);
const linesKeptMax = 2000;
const linesRepeatedMax = 30;
/** A failed test can leave a server open, which would keep its process alive. */
const silenceAfterFailureMsMax = 120_000;
/** How long an interrupted stage gets to print its failures. */
const interruptMsMax = 5000;
const slowestCount = 10;

const isPosix = process.platform !== "win32";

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

/** Collects what a stage prints. A line is an event of our reporter, or else plain output. */
class StageLog {
  /** Whether the test runner has reported its summary. */
  hasEnded = false;
  readonly output: string[] = [];
  readonly skips: string[] = [];
  readonly unjudged: string[] = [];
  readonly failures: string[] = [];
  lastPassed: string | undefined;
  readonly #stage: Stage;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  take(line: string): void {
    const event = eventOf(line);
    switch (event.type) {
      case "pass":
        this.lastPassed = event.name;
        return;
      case "skip":
        // The details after a colon would keep the summary from grouping the reasons.
        this.skips.push(event.reason.split(": ")[0]!);
        return;
      case "fail": {
        console.log(`${this.#stage.name}: FAIL ${event.name}`);
        const lines = [`FAIL ${event.name}`, ...event.details.split("\n")];
        if (this.failures.length < linesRepeatedMax)
          this.failures.push(...lines.slice(0, linesRepeatedMax));
        return this.#keep(lines);
      }
      case "end":
        this.hasEnded = true;
        return;
      case "output":
        this.unjudged.push(...(/^not judged: (.*)/.exec(event.text)?.slice(1) ?? []));
        return this.#keep(event.text.split("\n"));
    }
  }

  #keep(lines: readonly string[]): void {
    for (const line of lines) {
      if (this.#stage.isLive === true) console.log(line);
      else if (this.output.push(line) > linesKeptMax) this.output.shift();
    }
  }
}

/** Runs the stage. Prints a failed test's name at once, and the stage's output if it fails. */
export async function runStage(stage: Stage, signal?: AbortSignal): Promise<Outcome> {
  const { name, environment, minutesMax = 20, maySkip = false } = stage;
  const [program = "", ...args] = stage.command;
  const startedMs = performance.now();
  const child = spawn(program, args, {
    cwd: root,
    // Colours would change the output of the programs under test.
    env: { ...process.env, FORCE_COLOR: undefined, NODE_TEST_CONTEXT: undefined, ...environment },
    stdio: ["ignore", "pipe", "pipe"],
    detached: isPosix,
  });
  children.add(child);
  const log = new StageLog(stage);
  const { output, skips, unjudged, failures } = log;
  let isInterrupted = false;
  let wasStopped = false;
  let silence: NodeJS.Timeout | undefined;
  const interrupt = (why: string): void => {
    output.push(`${name} ${why}`);
    if (log.lastPassed !== undefined) output.push(`The last test that passed: ${log.lastPassed}`);
    isInterrupted = true;
    child.kill("SIGINT");
    setTimeout(() => {
      child.kill("SIGKILL");
      // A server in a group of its own would keep the pipes open.
      for (const stream of child.stdio) stream?.destroy();
    }, interruptMsMax).unref();
  };
  const take = (line: string): void => {
    log.take(line);
    if (failures.length > 0)
      silence ??= setTimeout(interrupt, silenceAfterFailureMsMax, "hangs after a failure");
    silence?.refresh();
  };
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", take);
  const limit = setTimeout(interrupt, minutesMax * 60_000, `did not end in ${minutesMax} minutes`);
  const stop = (): void => {
    wasStopped = silence === undefined && !isInterrupted;
    interrupt("was stopped");
  };
  signal?.addEventListener("abort", stop);
  child.once("error", (error) => output.push(error.message));
  child.once("exit", () => killGroup(child));
  const code = await new Promise((resolve) => child.once("close", resolve));
  for (const timer of [limit, silence]) clearTimeout(timer);
  children.delete(child);
  signal?.removeEventListener("abort", stop);
  const seconds = (performance.now() - startedMs) / 1000;
  if (wasStopped) return { name, hasPassed: false, wasStopped, skips, seconds };
  const isSkipRefused = skips.length > 0 && !maySkip;
  if (isSkipRefused) output.push("No test may be skipped in this run.");
  // Where files share a process, the exit code misses a failure of the last hook, and an early exit.
  const isCutShort = code === 0 && args.includes("--test-isolation=none") && !log.hasEnded;
  if (isCutShort) output.push("The process exited before all of its tests had run.");
  const hasPassed =
    code === 0 && failures.length === 0 && !isInterrupted && !isSkipRefused && !isCutShort;
  console.log(`${hasPassed ? "ok  " : "FAIL"} ${name} (${seconds.toFixed(1)} s)`);
  if (hasPassed) return { name, hasPassed, skips, unjudged, seconds };
  console.log(output.join("\n"));
  return { name, hasPassed, skips, unjudged, seconds, output, failures };
}

/** Starts the stages in their order, by default one on each core. With `bails`, none begins after a failure. */
export async function runStages(
  stages: readonly Stage[],
  { concurrency = coreCount, bails = false } = {},
): Promise<Outcome[]> {
  const waiting = stages.values();
  const outcomes: Outcome[] = [];
  const work = async (): Promise<void> => {
    for (const stage of waiting) {
      if (bails && outcomes.some(({ hasPassed }) => !hasPassed)) return;
      outcomes.push(await runStage(stage));
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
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
  return outcomes.flatMap(({ name, output, failures = [] }) => {
    if (output === undefined) return [];
    return [`${name}:`, ...(failures.length > 0 ? failures : output).slice(0, linesRepeatedMax)];
  });
}

/** Lists the slowest stages, unless the run is short enough to see them at a glance. */
export function timeSummary(outcomes: readonly Outcome[]): string[] {
  if (outcomes.length <= slowestCount) return [];
  const slowest = outcomes.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestCount);
  return [
    "slowest stages:",
    ...slowest.map(({ name, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${name}`),
  ];
}

/** Prints the closing lines and sets the exit code. */
export function conclude(outcomes: readonly Outcome[]): void {
  const failed = outcomes.filter(({ hasPassed }) => !hasPassed).map(({ name }) => name);
  const skipped = outcomes.flatMap(({ skips }) => skips).length;
  for (const line of [
    ...timeSummary(outcomes),
    ...skipSummary(outcomes),
    ...outcomes.flatMap(({ unjudged = [] }) => unjudged.map((one) => `not judged: ${one}`)),
    ...failureSummary(outcomes),
  ])
    console.log(line);
  if (failed.length > 0) console.log(`failed: ${failed.join(", ")}`);
  console.log(`${process.uptime().toFixed(0)} s, ${skipped} tests skipped`);
  console.log(`${outcomes.length - failed.length} passed, ${failed.length} failed`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}
