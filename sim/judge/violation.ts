// The errors that the simulator throws: invariant violations and power losses.

/** A broken invariant. Whatever throws it ends the run. */
export class Violation extends Error {
  override readonly name = "Violation";
  /** The invariant's name in docs/internals/simulation.md. */
  readonly invariant: string;

  constructor(invariant: string, detail: string, cause?: unknown) {
    super(`${invariant}: ${detail}`, { cause });
    this.invariant = invariant;
  }
}

/** Asserts an invariant. `detail` is called only on failure. */
export function hold(fact: boolean, invariant: string, detail: () => string): asserts fact {
  if (!fact) throw new Violation(invariant, detail());
}

/** The power failed inside a call: it unwinds the stack of a process that is already dead. */
export class PowerLoss extends Error {
  override readonly name = "PowerLoss";
}
