// A script is a service method that makes several calls in sequence. It is written as a generator
// that yields each operation that it waits for. Scripts use callbacks instead of promises, so that
// the simulator controls when each step runs.
import { EtcdError } from "../../../core/errors/index.ts";

type Answer = Uint8Array | EtcdError;

/**
 * Starts an operation that a script waits for. Only the first call of `done` counts. If it passes
 * an error, that error is thrown in the script.
 */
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
