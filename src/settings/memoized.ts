// A machine's next read keeps the objects of the keys that have not changed. Functions of those objects
// are memoized, so the same code serves the first read and each change.
import { OperationError } from "../base/index.ts";

interface Outcome<Result> {
  readonly context: readonly unknown[];
  readonly result: Result | undefined;
  readonly refusal: OperationError | undefined;
}

/** Because the constructor returns its argument, a subclass adds its private fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class
class Given {
  constructor(subject: object) {
    return subject;
  }
}

/** Acts as a WeakMap, but keeps each value in a private field of its key. That halves the time for a change. */
function fieldMap<Value>() {
  return class Field extends Given {
    #value: Value | undefined;

    static get(key: object): Value | undefined {
      return #value in key ? key.#value : undefined;
    }

    static set(key: object, value: Value): void {
      (#value in key ? key : new Field(key)).#value = value;
    }
  };
}

function isSameContext(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one === other) return true;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return one.length === other.length;
}

/**
 * Remembers the last result or refusal for each first argument, as long as that object lives. The function
 * must depend on nothing but its arguments, and nobody may modify those or the result.
 */
export function memoized<Subject extends object, Context extends unknown[], Result>(
  compute: (subject: Subject, ...context: Context) => Result,
): (subject: Subject, ...context: Context) => Result {
  const outcomes = fieldMap<Outcome<Result>>();
  // Consecutive calls share one array, which saves memory and most comparisons.
  let newest: readonly unknown[] = [];
  return (subject, ...given) => {
    if (!isSameContext(newest, given)) newest = given;
    const context = newest;
    let outcome = outcomes.get(subject);
    if (outcome === undefined || !isSameContext(outcome.context, context)) {
      try {
        outcome = { context, result: compute(subject, ...given), refusal: undefined };
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        outcome = { context, result: undefined, refusal: error };
      }
      outcomes.set(subject, outcome);
    }
    if (outcome.refusal !== undefined) throw outcome.refusal;
    return outcome.result as Result;
  };
}
