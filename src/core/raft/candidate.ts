// A candidate or pre-candidate: it counts votes until it has won, has lost, or hears of a leader.
import { receiveVote } from "./election.ts";
import { drop, receiveAppend, receiveHeartbeat } from "./follower.ts";
import { type Refusal, refusals } from "./host/refusal.ts";
import { type Message, MessageType } from "./messages.ts";
import { becomeFollower } from "./roles.ts";
import { receiveSnapshot } from "./snapshot.ts";
import type { RaftState } from "./state.ts";

/** Handles a message with the current term, or without a term, as a candidate. */
export function stepCandidate(raft: RaftState, message: Message): Refusal | undefined {
  switch (message.type) {
    case MessageType.MsgProp:
      return drop(raft, refusals.noLeader);
    case MessageType.MsgApp:
      becomeFollower(raft, raft.term, message.from);
      receiveAppend(raft, message);
      break;
    case MessageType.MsgHeartbeat:
      becomeFollower(raft, raft.term, message.from);
      receiveHeartbeat(raft, message);
      break;
    case MessageType.MsgSnap:
      becomeFollower(raft, raft.term, message.from);
      receiveSnapshot(raft, message);
      break;
    // Count only the kind of vote this role asked for. Late pre-votes can arrive during the election.
    case MessageType.MsgPreVoteResp:
      if (raft.role === "pre-candidate") receiveVote(raft, message);
      break;
    case MessageType.MsgVoteResp:
      if (raft.role === "candidate") receiveVote(raft, message);
      break;
    default: // A candidate has no leader to forward requests to, and is already campaigning.
  }
  return undefined;
}
