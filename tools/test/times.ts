// Keeps how long each stage took, so that the next run starts the longest first and ends with the shortest.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Outcome, root, type Stage } from "./stages.ts";

type Times = Readonly<Record<string, Pick<Outcome, "wallSeconds" | "cpuSeconds">>>;

const timesFile = join(root, ".cache/test-times.json");

function readTimes(file: string): Times {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Times;
  } catch {
    return {};
  }
}

/** Stages that have never run come first, in their given order. */
export function longestFirst(stages: readonly Stage[], file = timesFile): Stage[] {
  const times = readTimes(file);
  const seconds = ({ name }: Stage): number => times[name]?.wallSeconds ?? Number.MAX_VALUE;
  return stages.toSorted((a, b) => seconds(b) - seconds(a));
}

export function recordTimes(outcomes: readonly Outcome[], file = timesFile): void {
  const passed = outcomes.filter(({ hasPassed }) => hasPassed);
  const now = passed.map(({ name, wallSeconds, cpuSeconds }) => [
    name,
    { wallSeconds, cpuSeconds },
  ]);
  writeFileSync(file, JSON.stringify({ ...readTimes(file), ...Object.fromEntries(now) }, null, 1));
}
