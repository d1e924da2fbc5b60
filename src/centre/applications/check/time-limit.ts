// Limits the time of synchronous work. A schema's pattern can take exponential time, and only the timeout
// of `node:vm` can interrupt a regular expression.
import { runInNewContext } from "node:vm";

interface TimeLimit {
  /** The longest time for one task. */
  readonly sliceMs: number;
  readonly slices: number;
}

export const checkTimeLimit: TimeLimit = { sliceMs: 1000, slices: 6 };

function runSlice(run: () => void, timeout: number): void {
  try {
    runInNewContext("run()", { run }, { timeout });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  }
}

/**
 * Returns each task's result, or undefined for a task that ran out of time. A task that is interrupted after
 * others have used a part of its slice starts again with a whole one, so it must be safe to repeat.
 */
export function runWithinTime<Result>(
  tasks: readonly (() => Result)[],
  { sliceMs, slices }: TimeLimit,
): (Result | undefined)[] {
  const results: (Result | undefined)[] = [];
  for (let slice = 0; slice < slices && results.length < tasks.length; slice++) {
    const doneBefore = results.length;
    runSlice(() => {
      while (results.length < tasks.length) results.push(tasks[results.length]!());
    }, sliceMs);
    if (results.length === doneBefore) results.push(undefined);
  }
  return tasks.map((_, at) => results[at]);
}
