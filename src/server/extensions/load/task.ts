import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Step } from "./gate.ts";

/**
 * A call's work, written as a generator whose steps take about half a millisecond each.
 *
 * A bare `yield` ends the step and queues the next one. Yielding a `Suspension` takes the job out
 * of all queues until the suspension wakes it. The job is closed when its call ends, so it can
 * release its resources in a `finally` block.
 */
export type Job<Result = void> = Generator<Suspension | void, Result, void>;

/**
 * Arranges for a suspended job to be woken: `resume` queues its next step, and `run` runs it
 * immediately.
 */
export type Suspension = (task: Step & { resume(): void }) => void;

export interface TaskHost {
  /** Runs the step in a later round. */
  enqueue(step: Step): void;
  /** Starts measuring a step. Returns the mark that must be passed to `endStep`. */
  beginStep(call: Step["call"]): number;
  endStep(call: Step["call"], mark: number): void;
  /** Called when a job throws. */
  fail(call: ServerCall, error: unknown): void;
}

/** Task drives one job, a step at a time, until the job returns, throws or is closed. */
export class Task implements Step {
  readonly call: ServerCall;
  isLong = false;
  /** True if the job continues after its call has ended. */
  isDetached = false;
  readonly #host: TaskHost;
  #job: Job | undefined;
  #isRunning = false;

  constructor(host: TaskHost, call: ServerCall, job: Job) {
    this.#host = host;
    this.call = call;
    this.#job = job;
  }

  get isDone(): boolean {
    return this.#job === undefined;
  }

  resume(): void {
    if (this.#job === undefined) return;
    this.isLong = true;
    this.#host.enqueue(this);
  }

  run(): void {
    const { call } = this;
    if (this.#job === undefined || this.#isOver) return this.close();
    try {
      const { done, value: wait } = this.#step(this.#job);
      if (done === true) this.#job = undefined;
      else if (this.#isOver) this.close();
      else if (wait === undefined) this.resume();
      else wait(this);
    } catch (error) {
      this.close();
      this.#host.fail(call, error);
    }
  }

  /**
   * Stops the job and runs its `finally` blocks. A running generator cannot be closed, so if one of
   * the job's own steps has ended the call, `run` closes the job after that step.
   */
  close(): void {
    if (this.#isRunning) return;
    const job = this.#job;
    this.#job = undefined;
    job?.return();
  }

  #step(job: Job): IteratorResult<Suspension | void, void> {
    const mark = this.#host.beginStep(this.call);
    this.#isRunning = true;
    try {
      return job.next();
    } finally {
      this.#isRunning = false;
      this.#host.endStep(this.call, mark);
    }
  }

  get #isOver(): boolean {
    return this.call.ended && !this.isDetached;
  }
}
