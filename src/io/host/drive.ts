// Runs a job that belongs to no client's call, such as a compaction or a checkpoint.
import type { Job, Suspension } from "../../base/index.ts";
import type { Cancel, Clock } from "./clock.ts";

/**
 * Runs the first step at once. Each further one waits for `pauseMs`, or for the next round of the
 * event loop if that is 0. An exception of the job is not caught, so it crashes the process.
 */
export function drive(
  clock: Pick<Clock, "after" | "later">,
  job: Job,
  pauseMs: () => number = () => 0,
): Cancel {
  let isCanceled = false;
  let isStepping = false;
  const resume = (): void => {
    if (isCanceled) return;
    const ms = pauseMs();
    if (ms > 0) clock.after(ms, step);
    else clock.later(step);
  };
  const step = (): void => {
    if (isCanceled) return;
    isStepping = true;
    const { done, value: wait } = job.next();
    isStepping = false;
    // A job that canceled itself is closed here, because a generator cannot be closed while it
    // runs.
    if (isCanceled || done === true) job.return();
    else if (wait === undefined) resume();
    else wait({ resume });
  };
  step();
  return () => {
    isCanceled = true;
    if (!isStepping) job.return();
  };
}

/** Like `drive`, for a caller that awaits the job's result or its exception. */
export function finished<Result>(
  clock: Pick<Clock, "after" | "later">,
  job: Job<Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    function* settling(): Job {
      try {
        resolve(yield* job);
      } catch (error) {
        reject(error as Error);
      }
    }
    drive(clock, settling());
  });
}

export const sleep =
  (clock: Pick<Clock, "after">, ms: number): Suspension =>
  (task) =>
    void clock.after(ms, () => task.resume());

/** Calls `begin`, and suspends the job until that calls back. */
export function* calledBack<Result>(begin: (done: (result: Result) => void) => void): Job<Result> {
  const results: Result[] = [];
  let waiting: { resume(): void } | undefined;
  begin((result) => {
    if (results.push(result) === 1) waiting?.resume();
  });
  if (results.length === 0) yield (task) => void (waiting = task);
  return results[0]!;
}

/** Like `await`, in a job. */
export function* awaited<Result>(promise: Promise<Result>): Job<Result> {
  const [outcome] = yield* calledBack<[PromiseSettledResult<Result>]>(
    (settle) => void Promise.allSettled([promise]).then(settle),
  );
  if (outcome.status === "rejected") throw outcome.reason;
  return outcome.value;
}
