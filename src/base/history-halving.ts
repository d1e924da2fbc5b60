// The rule by which a member and `quorate space recover` give up history for space. They halve it
// repeatedly, because any fixed amount would be too much for some databases and too little for others.

/** History is compacted until the data takes at most this share of the quota. */
export const dataShareGoal = 0.7;

/**
 * Returns the revision at which to compact next, which discards the older half of the history from
 * `oldest` to `limit`. Returns undefined if none is left.
 */
export function halfwayRevision(oldest: number, limit: number): number | undefined {
  return limit > oldest ? Math.ceil((oldest + limit) / 2) : undefined;
}
