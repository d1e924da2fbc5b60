import type { ServerCall } from "../../io/grpc/index.ts";
import type { Step } from "./gate.ts";

/**
 * A call's work, in steps of about half a millisecond. A bare `yield` ends a step. A job that yields a
 * `Suspension` is in no queue until that wakes it. It is closed when its call ends, so `finally` can release
 * what it holds.
 */
export type Job<Result = void> = Generator<Suspension | void, Result, void>;

/** Arranges for the job to go on: by `resume` through the queue, or by `run` at once. */
export type Suspension = (task: Step & { resume(): void }) => void;

export interface TaskHost {
  /** Runs the step in a later round. */
  enqueue(step: Step): void;
  /** Returns a mark for `endStep`. */
  beginStep(call: Step["call"]): number;
  endStep(call: Step["call"], mark: number): void;
  /** A job has thrown. */
  fail(call: ServerCall, error: unknown): void;
}

/** A job that has been started. */
export class Task implements Step {
  readonly call: ServerCall;
  isLong = false;
  /** It goes on after its call has ended. */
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

  /** Stops the job. If one of its own steps has ended the call, that step completes first. */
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
