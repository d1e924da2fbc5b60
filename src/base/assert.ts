// Assertions of our own invariants. They are always on, because a member that contradicts itself must
// stop.

/**
 * An index, a size or an ID. The type excludes keys and values, so a failed assertion never logs
 * user data.
 */
type Figure = number | bigint | undefined;

/** Thrown when an invariant is broken. The member stops; nothing recovers from it. */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
  /** What should have been true. */
  readonly fact: string;

  constructor(fact: string, figures: readonly Figure[] = []) {
    const known = figures.slice(0, figures.findLastIndex((figure) => figure !== undefined) + 1);
    const compared = known.length === 0 ? "" : ` (found ${known.map(String).join(", ")})`;
    super(`invariant violated: ${fact}${compared}`);
    this.fact = fact;
  }
}

/**
 * Throws an InvariantError unless `condition` holds. `fact` states the invariant. The figures are those that
 * the condition compares, in its order. They are plain arguments, so that a passing check allocates nothing.
 */
// oxlint-disable-next-line max-params
export function assert(
  condition: boolean,
  fact: string,
  first?: Figure,
  second?: Figure,
  third?: Figure,
  fourth?: Figure,
): asserts condition {
  if (!condition) throw new InvariantError(fact, [first, second, third, fourth]);
}

/** Closes an exhaustive switch: the type checker proves that no case is left. */
export function unreachable(value: never): never {
  throw new InvariantError(`unhandled case: ${String(value)}`);
}

/**
 * Returns true for an error that only a bug in our code throws. An InvariantError is recognized by
 * its message, because it loses its class when it is passed between threads.
 */
export const isBug = (error: unknown): boolean =>
  [TypeError, RangeError, ReferenceError].some((bug) => error instanceof bug) ||
  (error instanceof Error && error.message.startsWith("invariant violated: "));
