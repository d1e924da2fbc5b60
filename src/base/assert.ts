// Assertions of our own invariants. They are always on, because a member that contradicts itself must
// stop.

/** Thrown when an invariant is broken. The member stops; nothing recovers from it. */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** Throws an InvariantError unless `condition` holds. `fact` states the invariant. */
export function assert(condition: boolean, fact: string): asserts condition {
  if (!condition) throw new InvariantError(fact);
}

/** Closes an exhaustive switch: the type checker proves that no case is left. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${String(value)}`);
}
