// All long-running work is a job: a generator that yields after each short step. Its runner decides
// when the next step begins. That is `drive` (io/host) for a member's own work, the scheduler
// (server/extensions/load) for a client's request, and `runToEnd` for a tool that has nothing else to do.

/**
 * Each `yield` ends a step. If the job yields a `Suspension`, the next step does not begin until
 * the suspension has called `resume`. A job is canceled with `return`, so its `finally` blocks
 * release what it holds.
 */
export type Job<Result = void> = Generator<Suspension | void, Result, void>;

/** Arranges for the job to be resumed, for example when pages have been loaded. */
export type Suspension = (task: { resume(): void }) => void;

/** Limits the steps of a job. The job subtracts what it does from `left`, and pauses when that is used up. */
export class Budget {
  /** In units of about a microsecond. */
  left: number;
  readonly #perStep: () => number;

  /** `perStep` is called before each step, and returns that step's budget. */
  constructor(perStep: () => number = () => Infinity) {
    this.#perStep = perStep;
    this.left = perStep();
  }

  /** Ends the step. The next one has a new budget. */
  *pause(wait?: Suspension): Job {
    yield wait;
    this.left = this.#perStep();
  }
}

/** Runs a job without pauses. It skips suspensions, so the job's result must not depend on them. */
export function runToEnd<Result>(job: Generator<unknown, Result, void>): Result {
  for (;;) {
    const step = job.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Runs `job`, but polls `mayStep` before each of its steps. While that returns false, this yields
 * without advancing the job.
 */
export function* stepWhen<Wait, Result>(
  mayStep: () => boolean,
  job: Generator<Wait, Result, void>,
): Generator<Wait | void, Result, void> {
  try {
    for (;;) {
      while (!mayStep()) yield;
      const step = job.next();
      if (step.done === true) return step.value;
      yield step.value;
    }
  } finally {
    job.return(undefined as never);
  }
}
