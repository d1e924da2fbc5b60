// A service method that makes several calls one after another, written as a generator: each `yield`
// is one thing waited for. It runs on callbacks alone, so that a simulator steps through it.
import { EtcdError, errors } from "../../../core/errors/index.ts";
import { type ServerCall, whenCancelled } from "../../../io/grpc/index.ts";

/** Cancels a step. Undefined if the step cannot be cancelled and will complete. */
export type GiveUp = (() => void) | undefined;

export interface Step {
  /** Starts the step. `done` is called once, unless the step is cancelled. */
  readonly begin: (done: (answer: Uint8Array | EtcdError) => void) => GiveUp;
  /** Runs even after the caller has left, because it undoes an earlier step. */
  readonly isCleanUp?: boolean;
}

export type Script<Result> = Generator<Step, Result, Uint8Array>;

/**
 * Runs a script for a call. If the caller leaves, the current step is cancelled or awaited, and
 * `contextCanceled` is thrown into the script so that it can clean up. `finish` is called once, with the
 * result or the error.
 */
export function runScript<Result>(
  call: ServerCall,
  script: Script<Result>,
  finish: (outcome: { readonly result: Result } | { readonly error: unknown }) => void,
): void {
  const run = new ScriptRun(script, finish);
  whenCancelled(call, (reason) =>
    run.cancel(reason === "deadline" ? errors.contextDeadlineExceeded() : errors.contextCanceled()),
  );
  run.resume(undefined);
}

class ScriptRun<Result> {
  readonly #script: Script<Result>;
  readonly #finish: (outcome: { readonly result: Result } | { readonly error: unknown }) => void;
  /** The reason for a cancellation that the script has not yet seen. */
  #cancelled: EtcdError | undefined;
  #isTold = false;
  #giveUp: GiveUp;
  #isDone = false;
  /** Results of earlier steps are ignored. */
  #stepNumber = 0;

  constructor(
    script: Script<Result>,
    finish: (outcome: { readonly result: Result } | { readonly error: unknown }) => void,
  ) {
    this.#script = script;
    this.#finish = finish;
  }

  cancel(why: EtcdError): void {
    if (this.#isDone || this.#cancelled !== undefined) return;
    this.#cancelled = why;
    const giveUp = this.#giveUp;
    if (giveUp === undefined) return;
    giveUp();
    this.#isTold = true;
    this.resume(why);
  }

  /** Resumes the script with the current step's answer, or starts it if there is none. */
  resume(first: Uint8Array | EtcdError | undefined): void {
    let answer = first;
    for (;;) {
      this.#giveUp = undefined;
      const step = this.#advance(answer);
      if (step === undefined) return;
      if (this.#cancelled !== undefined && !this.#isTold && step.isCleanUp !== true) {
        this.#isTold = true;
        answer = this.#cancelled;
        continue;
      }
      const immediate = this.#begin(step);
      if (immediate === undefined) return;
      answer = immediate;
    }
  }

  #advance(answer: Uint8Array | EtcdError | undefined): Step | undefined {
    try {
      const next =
        answer instanceof EtcdError
          ? this.#script.throw(answer)
          : this.#script.next(answer as Uint8Array);
      if (next.done !== true) return next.value;
      this.#isDone = true;
      this.#finish({ result: next.value });
    } catch (error) {
      this.#isDone = true;
      this.#finish({ error });
    }
    return undefined;
  }

  /** Starts a step, and returns its result if it completes synchronously. */
  #begin(step: Step): Uint8Array | EtcdError | undefined {
    const number = ++this.#stepNumber;
    let isBeginning = true;
    let immediate: Uint8Array | EtcdError | undefined;
    const giveUp = step.begin((answer) => {
      if (number !== this.#stepNumber || this.#isDone) return;
      if (isBeginning) immediate = answer;
      else this.resume(answer);
    });
    isBeginning = false;
    if (immediate === undefined) this.#giveUp = giveUp;
    return immediate;
  }
}
