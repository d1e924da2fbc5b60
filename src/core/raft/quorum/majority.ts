// Commit index and vote result for a majority of one set of voters.
import type { Id64 } from "../../../base/index.ts";

/** Voters that decide by majority, as ids or as progress objects. */
export interface Voters<Voter> extends Iterable<Voter> {
  readonly size: number;
}

/** A set of voters that decides by majority. The empty set never blocks a joint quorum. */
export type MajorityConfig = ReadonlySet<Id64>;

/** "pending" means that the votes still missing could decide it either way. */
export type VoteResult = "pending" | "lost" | "won";

/** Returns the index that a voter has acknowledged, or undefined if unknown. */
export type AckedIndex<Voter = Id64> = (voter: Voter) => number | undefined;

/** A voter's vote, or undefined while it is missing. */
export type VoteOf = (voter: Id64) => boolean | undefined;

// Reused between calls, because this runs for every acknowledgement that a leader receives.
const acknowledged: number[] = [];

/**
 * Returns the highest index that a majority of `voters` has acknowledged. A voter with no known
 * index counts as zero. The empty set gives Infinity, so that the other half of a joint
 * configuration decides alone (quorum/majority.go).
 */
export function majorityCommittedIndex<Voter>(
  voters: Voters<Voter>,
  ackedIndex: AckedIndex<Voter>,
): number {
  if (voters.size === 0) return Number.POSITIVE_INFINITY;
  let count = 0;
  for (const voter of voters) {
    // An insertion sort is fast enough, because there are few voters.
    const index = ackedIndex(voter) ?? 0;
    let at = count++;
    for (; at > 0 && acknowledged[at - 1]! > index; at--) acknowledged[at] = acknowledged[at - 1]!;
    acknowledged[at] = index;
  }
  return acknowledged[count - majoritySize(count)]!;
}

/** The outcome of an election among `voters`. The empty set is always won. */
export function majorityVoteResult(voters: MajorityConfig, voteOf: VoteOf): VoteResult {
  if (voters.size === 0) return "won";
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = voteOf(voter);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  const needed = majoritySize(voters.size);
  if (granted >= needed) return "won";
  return granted + missing >= needed ? "pending" : "lost";
}

const majoritySize = (voters: number): number => Math.floor(voters / 2) + 1;
