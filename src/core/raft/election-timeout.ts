// How long a node waits for a leader before it campaigns.
import { zeroId } from "../../base/index.ts";
import type { RaftState } from "./state.ts";
import { votersOf } from "./tracker/configuration.ts";

/**
 * Ticks without a leader's message before this node campaigns. As in Go, it is random in
 * [electionTicks, 2 * electionTicks). With `rankedElections`, a follower of a known leader has a
 * fixed timeout instead (ADR 0020). A node that lost an election or knows no leader stays random,
 * because others may assume another order.
 */
export function electionTimeoutTicks(raft: RaftState): number {
  const isRanked = raft.settings.rankedElections && raft.role === "follower";
  if (!isRanked || raft.lead === zeroId) return raft.randomizedElectionTicks;
  return rankedTicks(raft);
}

/**
 * Staggers the followers' timeouts by id. The first is one tick after the election timeout, because
 * voters whose clocks lag slightly still hold the leader's lease. The rest follow a fifth of the
 * timeout apart. With many followers the gap shrinks, so that all stay below twice the timeout.
 */
function rankedTicks({ id, lead, settings, tracker }: RaftState): number {
  const { electionTicks } = settings;
  const followers = votersOf(tracker.config).filter((voter) => voter !== lead);
  const [first, last] = [electionTicks + 1, 2 * electionTicks - 1];
  const gapMax = Math.floor((last - first) / Math.max(followers.length - 1, 1));
  const apart = Math.max(Math.min(Math.floor(electionTicks / 5), gapMax), 1);
  const rank = followers.filter((follower) => follower < id).length;
  return Math.min(first + rank * apart, last);
}
