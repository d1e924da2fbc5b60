// One thing that the check has found, and what it means for the swap.

export interface Concern {
  /**
   * - `blocker`: no way is safe until it is mended.
   * - `unknown`: the check could not see something that decides the way.
   * - `not-rolling`: only a swap with all members stopped is safe.
   * - `note`: it does not decide the way.
   */
  readonly kind: "blocker" | "unknown" | "not-rolling" | "note";
  readonly what: string;
  readonly advice: string;
}

/** What one part of the check has found. */
export interface Seen {
  readonly concerns: readonly Concern[];
  /** What it could not see, where that does not decide the way. */
  readonly unseen: readonly string[];
}
