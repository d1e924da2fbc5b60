// A machine's next read keeps the objects of the keys that have not changed. Functions of those objects
// are memoized, so the same code serves the first read and each change.
import { OperationError } from "../base/index.ts";

interface Outcome<Variant, Result> {
  readonly variant: Variant;
  readonly result: Result | undefined;
  readonly refusal: OperationError | undefined;
}

/**
 * Remembers the last result or refusal for each object, as long as that object lives. The function must
 * depend on nothing but its arguments, and nobody may modify those or the result.
 */
export function memoized<Subject extends object, Result, Variant = void>(
  compute: (subject: Subject, variant: Variant) => Result,
): (subject: Subject, variant: Variant) => Result {
  const outcomes = new WeakMap<Subject, Outcome<Variant, Result>>();
  return (subject, variant) => {
    let outcome = outcomes.get(subject);
    if (outcome === undefined || outcome.variant !== variant) {
      try {
        outcome = { variant, result: compute(subject, variant), refusal: undefined };
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        outcome = { variant, result: undefined, refusal: error };
      }
      outcomes.set(subject, outcome);
    }
    if (outcome.refusal !== undefined) throw outcome.refusal;
    return outcome.result as Result;
  };
}
