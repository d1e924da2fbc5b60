// Limits the time of synchronous work. A schema's pattern can take exponential time, and only the timeout
// of `node:vm` can interrupt a regular expression.
import { setImmediate } from "node:timers/promises";
import { runInNewContext } from "node:vm";

interface TimeLimit {
  /** The longest time for one task, and for which the tasks occupy the thread. */
  readonly sliceMs: number;
  readonly slices: number;
}

const checkTimeLimit: TimeLimit = { sliceMs: 1000, slices: 6 };

function runSlice(run: () => void, timeout: number): void {
  try {
    runInNewContext("run()", { run }, { timeout });
  } catch (error) {
    if ((error as { code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  }
}

/** Returns each task's result, or undefined for a task that ran out of time. A task must be safe to repeat. */
export type RunTasks = <Result>(tasks: readonly (() => Result)[]) => (Result | undefined)[];

class SliceUsedUp extends Error {}

/**
 * Calls `work`, whose tasks share the slices. After each slice that they use up, the thread serves its other
 * users, and `work` is called again, with the results so far. So it must be pure.
 */
export async function withinTime<Outcome>(
  work: (run: RunTasks) => Outcome,
  { sliceMs, slices }: TimeLimit = checkTimeLimit,
): Promise<Outcome> {
  const resultsByCall: unknown[][] = [];
  for (let slice = 0; ; slice++) {
    let call = 0;
    const run = <Result>(tasks: readonly (() => Result)[]): (Result | undefined)[] => {
      const results = (resultsByCall[call++] ??= []) as (Result | undefined)[];
      const doneBefore = results.length;
      if (slice < slices && doneBefore < tasks.length) {
        runSlice(() => {
          while (results.length < tasks.length) results.push(tasks[results.length]!());
        }, sliceMs);
        // A task that was interrupted after others starts again with a whole slice.
        if (results.length === doneBefore) results.push(undefined);
        else if (results.length === tasks.length) return results;
        throw new SliceUsedUp();
      }
      return tasks.map((_, at) => results[at]);
    };
    try {
      return work(run);
    } catch (error) {
      if (!(error instanceof SliceUsedUp)) throw error;
      await setImmediate();
    }
  }
}
