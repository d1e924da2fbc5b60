// The long tier's record: one line of JSON for each run of a stage, oldest first.
//
// A result counts as long as the stage's inputs are the same, which a digest names. So the tier can be run
// in parts, and one record says whether all of it has passed on the present code.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import * as v from "valibot";
import { type Outcome, runStage, type Stage } from "./stages.ts";
import { withEnvironment } from "./test-files.ts";

const resultSchema = v.object({
  stage: v.string(),
  /** `skipped`: no test failed, but some did not run. `stopped`: the run's time was over. */
  outcome: v.picklist(["passed", "failed", "skipped", "stopped"]),
  seed: v.number(),
  seconds: v.number(),
  commit: v.string(),
  digest: v.string(),
  /** The cases that ran without reaching a verdict. */
  unjudged: v.optional(v.array(v.string())),
});
export type Result = v.InferOutput<typeof resultSchema>;

export interface Code {
  readonly commit: string;
  /** A digest of src/. After an edit there, bin/ no longer starts the built programs. */
  readonly sources: string;
  /** A digest of the files on which this stage's result depends. */
  digestOf(stage: string): string;
}

export function readRecord(file: string): Result[] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.flatMap((line, at) => {
    try {
      return line.trim() === "" ? [] : [v.parse(resultSchema, JSON.parse(line))];
    } catch (cause) {
      throw new Error(`line ${at + 1} of ${file} is not a stage's result`, { cause });
    }
  });
}

/** A run takes its stages in this order, so that a failure which repeats holds up no other stage. */
const states = [
  "failed earlier",
  "never ran",
  "passed earlier",
  "skipped tests",
  "failed",
  "passed",
] as const;

export interface Status {
  readonly state: (typeof states)[number];
  /** The last result on this code, or else the last on any code. */
  readonly result: Result | undefined;
  /** The failures on this code. A pass does not erase them. */
  readonly failures: number;
}

export function statusOf(stage: string, record: readonly Result[], code: Code): Status {
  const ended = record.filter((result) => result.stage === stage && result.outcome !== "stopped");
  const wanted = code.digestOf(stage);
  const present = ended.filter(({ digest }) => digest === wanted);
  const failures = present.filter(({ outcome }) => outcome === "failed").length;
  const result = present.at(-1) ?? ended.at(-1);
  if (result === undefined) return { state: "never ran", result, failures };
  if (result.outcome === "skipped") return { state: "skipped tests", result, failures };
  const outcome = result.outcome === "passed" ? "passed" : "failed";
  return { state: present.length > 0 ? outcome : `${outcome} earlier`, result, failures };
}

/** One line for each stage, and one with the totals. */
export function statusLines(
  stages: readonly Stage[],
  record: readonly Result[],
  code: Code,
): string[] {
  const all = stages.map(({ name }) => ({ name, ...statusOf(name, record, code) }));
  const lines = all.map(({ name, state, result, failures }) => {
    const facts = result && [
      `commit ${result.commit}`,
      `seed ${result.seed}`,
      `${result.seconds} s`,
    ];
    if (failures > 0) facts?.push(`failures on this code: ${failures}`);
    for (const one of result?.unjudged ?? []) facts?.push(`not judged: ${one}`);
    return `${state.padEnd(15)} ${name}${facts ? ` (${facts.join(", ")})` : ""}`;
  });
  const totals = states.toReversed().flatMap((state) => {
    const { length } = all.filter((status) => status.state === state);
    return length > 0 ? [`${length} ${state}`] : [];
  });
  return [...lines, `${all.length} stages at commit ${code.commit}: ${totals.join(", ")}`];
}

export interface Run {
  readonly file: string;
  /** Reads the work tree. */
  readonly readCode: () => Code;
  /** Gets the seed of a stage's failure, if its last run failed. */
  readonly chooseSeed: (ofFailure: number | undefined) => number;
  readonly repeatsPassed?: boolean;
  readonly minutesMax?: number | undefined;
  /** How many stages run at a time. Default: 1. */
  readonly jobs?: number;
}

function outcomeOf({ hasPassed, wasStopped, skips }: Outcome): Result["outcome"] {
  if (wasStopped === true) return "stopped";
  if (!hasPassed) return "failed";
  return skips.length > 0 ? "skipped" : "passed";
}

/** Runs the stages that have not passed on this code. `left` names those that it had to leave out. */
export async function runRecorded(
  stages: readonly Stage[],
  { file, readCode, chooseSeed, repeatsPassed = false, minutesMax = Infinity, jobs = 1 }: Run,
): Promise<{ outcomes: Outcome[]; left: string[] }> {
  mkdirSync(dirname(file), { recursive: true });
  const record = readRecord(file);
  const code = readCode();
  const due = stages
    .map((stage) => ({ stage, ...statusOf(stage.name, record, code) }))
    .filter(({ state }) => repeatsPassed || state !== "passed")
    .toSorted((a, b) => states.indexOf(a.state) - states.indexOf(b.state));
  const endMs = performance.now() + minutesMax * 60_000;
  const signal =
    minutesMax === Infinity ? undefined : AbortSignal.timeout(Math.ceil(minutesMax * 60_000));
  const outcomes: Outcome[] = [];
  let hasCodeChanged = false;
  const work = async (waiting: Iterable<Status & { stage: Stage }>): Promise<void> => {
    for (const { stage, result: last } of waiting) {
      if (hasCodeChanged) return;
      const { name } = stage;
      const startedMs = performance.now();
      const lastSeconds = record.findLast((result) => result.stage === name)?.seconds ?? 0;
      if (signal?.aborted === true || startedMs + lastSeconds * 1000 >= endMs) continue;
      const seed = chooseSeed(last?.outcome === "failed" ? last.seed : undefined);
      const outcome = await runStage(withEnvironment(stage, { QUORATE_SEED: `${seed}` }), signal);
      const seconds = Math.ceil((performance.now() - startedMs) / 1000);
      const digest = code.digestOf(name);
      const now = readCode();
      if (now.digestOf(name) !== digest || now.sources !== code.sources) {
        console.log(`The code changed while ${name} ran. The run ends without that result.`);
        hasCodeChanged = true;
        return;
      }
      const result: Result = {
        stage: name,
        outcome: outcomeOf(outcome),
        seed,
        seconds,
        commit: code.commit,
        digest,
        unjudged: outcome.unjudged?.length ? [...outcome.unjudged] : undefined,
      };
      appendFileSync(file, `${JSON.stringify(result)}\n`);
      if (result.outcome === "failed") console.log(`QUORATE_SEED=${seed} repeats ${name}.`);
      if (result.outcome !== "stopped") outcomes.push(outcome);
    }
  };
  for (const group of Map.groupBy(due, ({ state }) => state).values()) {
    const parallel = group.filter(({ stage }) => stage.runsAlone !== true).values();
    await Promise.all(Array.from({ length: jobs }, () => work(parallel)));
    await work(group.filter(({ stage }) => stage.runsAlone === true));
  }
  const names = due.map(({ stage }) => stage.name);
  return { outcomes, left: names.filter((name) => !outcomes.some((done) => done.name === name)) };
}
