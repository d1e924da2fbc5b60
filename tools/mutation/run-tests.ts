// node run-tests.ts JOB: runs test files in this process, and exits at the first failure. It writes
// the failed test's name to descriptor 3, or a profile of each file as JSON.
import assert from "node:assert/strict";
import { readFileSync, writeSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { enableCompileCache, registerHooks } from "node:module";
import { afterEach, test } from "node:test";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { Worker } from "node:worker_threads";
import type { Mutant } from "./mutants.ts";

/** A crowded machine stretches the time on the clock, but neither of these. */
export interface Cost {
  readonly processorMs: number;
  readonly idleMs: number;
}

/** Its cost is that of the file's slowest test. */
export interface Profile extends Cost {
  readonly test: string;
  /** The indexes of the mutants whose code ran. */
  readonly reached: readonly number[];
}

export type Job =
  | { readonly tests: readonly string[]; readonly mutant: Mutant; readonly limit: Cost }
  | { readonly tests: readonly string[]; readonly mutants: readonly Mutant[] };

const load = (file: string): Promise<unknown> => import(pathToFileURL(file).href);

function spent(): Cost {
  const { user, system } = process.cpuUsage();
  return { processorMs: (user + system) / 1000, idleMs: performance.nodeTiming.idleTime };
}

function plant({ file, offset, original, replacement }: Mutant): void {
  const text = readFileSync(file, "utf8");
  const source = text.slice(0, offset) + replacement + text.slice(offset + original.length);
  const { href } = pathToFileURL(file);
  registerHooks({
    load: (url, context, next) => ({ ...next(url, context), ...(url === href && { source }) }),
  });
}

/** Kills this process when one test exceeds the limit. Only another thread can end an endless loop. */
function killAt(limit: Cost): void {
  const deadlineMs = new Int32Array(new SharedArrayBuffer(4));
  let idleDeadlineMs = 0;
  const renew = (): void => {
    const { processorMs, idleMs } = spent();
    Atomics.store(deadlineMs, 0, processorMs + limit.processorMs);
    idleDeadlineMs = idleMs + limit.idleMs;
  };
  renew();
  afterEach(renew);
  setInterval(() => {
    if (spent().idleMs > idleDeadlineMs) process.kill(process.pid, "SIGKILL");
  }, 200).unref();
  const watchdog = `const { workerData } = require("node:worker_threads");
  setInterval(() => {
    const { user, system } = process.cpuUsage();
    if ((user + system) / 1000 > Atomics.load(workerData, 0)) process.kill(process.pid, "SIGKILL");
  }, 200)`;
  new Worker(watchdog, { eval: true, workerData: deadlineMs }).unref();
}

async function profile(tests: readonly string[], mutants: readonly Mutant[]): Promise<Profile[]> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  const reachedSinceLastCall = async (): Promise<number[]> => {
    const { result } = await session.post("Profiler.takePreciseCoverage");
    return [...mutants.keys()].filter((at) => {
      const { file, offset } = mutants[at]!;
      const { href } = pathToFileURL(file);
      // A range comes after those that enclose it.
      const innermost = result
        .filter(({ url }) => url === href)
        .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges))
        .findLast(({ startOffset, endOffset }) => startOffset <= offset && offset < endOffset);
      return innermost !== undefined && innermost.count > 0;
    });
  };
  // What runs while a module loads can matter to every test.
  for (const { file } of mutants) await load(file);
  const byAll = await reachedSinceLastCall();
  const profiles: Profile[] = [];
  let marks: Cost[] = [];
  afterEach(() => void marks.push(spent()));
  const longest = (kind: keyof Cost): number =>
    Math.max(...marks.slice(1).map((mark, at) => mark[kind] - marks[at]![kind]));
  for (const file of tests) {
    marks = [spent()];
    await load(file);
    // Tests run in order, so this one ends after those of the file.
    await test(`the end of ${file}`, () => {});
    profiles.push({
      test: file,
      processorMs: longest("processorMs"),
      idleMs: longest("idleMs"),
      reached: [...byAll, ...(await reachedSinceLastCall())],
    });
  }
  return profiles;
}

const job = JSON.parse(process.argv.splice(2)[0]!) as Job;
afterEach((context) => {
  if (!("passed" in context) || context.passed) return;
  writeSync(3, context.name);
  process.exit(1);
});
if ("mutant" in job) {
  // Not for a profile, because V8 counts no blocks in cached code.
  enableCompileCache(".cache/compile");
  // Node would spend longer on the diff of two long answers than a test may take.
  assert.deepEqual = (actual, expected) =>
    assert.ok(isDeepStrictEqual(actual, expected), "unequal");
  plant(job.mutant);
  killAt(job.limit);
  for (const file of job.tests) await load(file);
} else writeSync(3, JSON.stringify(await profile(job.tests, job.mutants)));
