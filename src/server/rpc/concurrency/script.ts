// A service method that makes several calls one after another, written as a generator: each `yield`
// is one thing waited for. It runs on callbacks alone, so that a simulator steps through it.
import { EtcdError } from "../../../core/errors/index.ts";

type Answer = Uint8Array | EtcdError;

/** Starts something to wait for. Only the first call of `done` counts. An error is thrown into the script. */
export type Step = (done: (answer: Answer) => void) => void;

export type Script<Result> = Generator<Step, Result, Uint8Array>;

/** Runs a script. `finish` is called once, with the result or the error. */
export function runScript<Result>(
  script: Script<Result>,
  finish: (outcome: { readonly result: Result } | { readonly error: unknown }) => void,
): void {
  const resume = (answer: Answer | undefined): void => {
    let next: IteratorResult<Step, Result>;
    try {
      next = answer instanceof EtcdError ? script.throw(answer) : script.next(answer as Uint8Array);
    } catch (error) {
      return finish({ error });
    }
    if (next.done === true) return finish({ result: next.value });
    let isAnswered = false;
    next.value((given) => {
      if (isAnswered) return;
      isAnswered = true;
      resume(given);
    });
  };
  resume(undefined);
}
