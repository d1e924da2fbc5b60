// Judges a mutant by the test files that reach its code, all in one process.
// Stryker's own runner would start a process for each test file and mutant.
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { dirname, join } from "node:path";
import type { Mutant } from "./mutants.ts";
import type { Cost, Job, Profile } from "./run-tests.ts";

export interface Outcome {
  readonly verdict: "killed" | "timed out" | "survived" | "source changed";
  readonly detail?: string;
}

function run(job: Job): SpawnSyncReturns<string> {
  const flags = ["--max-old-space-size=1500", "--single-threaded-gc"];
  const script = join(import.meta.dirname, "run-tests.ts");
  const result = spawnSync(process.execPath, [...flags, script, JSON.stringify(job)], {
    stdio: ["ignore", "ignore", "ignore", "pipe"],
    encoding: "utf8",
    // Inside another test, Node's runner would take this process for one of its own.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined },
  });
  if (result.error !== undefined) throw result.error;
  return result;
}

/** Runs the tests without a mutant, and returns for each mutant the files that reach it. */
export function testsReaching(mutants: readonly Mutant[], tests: readonly string[]): Profile[][] {
  const { status, output } = run({ tests, mutants });
  if (status !== 0) throw new Error(`the tests fail without a mutant: ${output[3]}`);
  const profiles = JSON.parse(output[3]!) as Profile[];
  return mutants.map((_, at) => profiles.filter(({ reached }) => reached.includes(at)));
}

/** Runs the mutated file's own test first, then its neighbours, then the rest, the cheapest first. */
export function judge(mutant: Mutant, profiles: readonly Profile[], spareMs = 10_000): Outcome {
  if (profiles.length === 0) return { verdict: "survived", detail: "no test reaches it" };
  const distance = ({ test }: Profile): number =>
    Number(!test.startsWith(mutant.file.replace(/ts$/, ""))) +
    Number(dirname(test) !== dirname(mutant.file));
  const tests = profiles
    .toSorted((a, b) => distance(a) - distance(b) || a.processorMs - b.processorMs)
    .map(({ test }) => test);
  const limitOf = (kind: keyof Cost): number =>
    spareMs + 2 * Math.max(...profiles.map((profile) => profile[kind]));
  const limit = { processorMs: limitOf("processorMs"), idleMs: limitOf("idleMs") };
  const { status, signal, output } = run({ tests, mutant, limit });
  if (status === 0) return { verdict: "survived" };
  if (signal === "SIGKILL") return { verdict: "timed out" };
  if (signal === "SIGINT" || signal === "SIGTERM") throw new Error(`the tests got ${signal}`);
  return { verdict: "killed", detail: output[3] || `the tests ended with ${signal ?? status}` };
}
