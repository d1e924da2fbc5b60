// Elections: campaigns, vote requests and their responses.
import { assert, bytesFromLatin1, equalBytes, zeroId } from "../../base/index.ts";
import { isPromotable } from "./membership.ts";
import { isConfChange, type Message, MessageType, newMessage } from "./messages.ts";
import { send } from "./outbox.ts";
import { broadcastAppend } from "./replication.ts";
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from "./roles.ts";
import type { RaftState } from "./state.ts";
import { votersOf } from "./tracker/configuration.ts";

/** The leader itself requests a "transfer" campaign, so voters ignore their lease. */
export type Campaign = "pre-election" | "election" | "transfer";

/** The context of a vote request during a leadership transfer. */
const transferContext = bytesFromLatin1("CampaignTransfer");

/** Campaigns, unless this node leads, cannot be elected, or has a configuration to apply first. */
export function startElection(raft: RaftState, campaign: Campaign): void {
  const { observer } = raft.settings;
  if (raft.role === "leader") return;
  if (!isPromotable(raft)) {
    observer?.({ kind: "election refused", reason: "not promotable" });
    return;
  }
  // With an outdated configuration, the node could win with votes that are no longer a quorum.
  if (hasUnappliedConfChange(raft)) {
    observer?.({ kind: "election refused", reason: "configuration change not applied" });
    return;
  }
  observer?.({ kind: "election started", term: raft.term });
  runCampaign(raft, campaign);
}

function runCampaign(raft: RaftState, campaign: Campaign): void {
  const isPre = campaign === "pre-election";
  if (isPre) becomePreCandidate(raft);
  else becomeCandidate(raft);
  const request = isPre ? MessageType.MsgPreVote : MessageType.MsgVote;
  // A pre-vote asks about the next term.
  const term = isPre ? raft.term + 1 : raft.term;
  for (const id of votersOf(raft.tracker.config)) {
    if (id === raft.id) {
      // The node's own vote counts only once it is on disk, and comes back as a message then.
      const own = newMessage(responseTo(request), id);
      own.term = term;
      send(raft, own);
      continue;
    }
    const message = newMessage(request, id);
    message.term = term;
    message.index = raft.log.lastIndex();
    message.logTerm = raft.log.lastTerm();
    if (campaign === "transfer") message.context = transferContext;
    raft.settings.observer?.({ kind: "vote requested", to: id, request });
    send(raft, message);
  }
}

/** Returns true if a committed entry that is not yet applied changes the configuration. */
function hasUnappliedConfChange(raft: RaftState): boolean {
  const { log, settings } = raft;
  let low = log.applied + 1;
  const high = log.committed + 1;
  // Scan in batches, because the unapplied entries may not fit in memory.
  while (low < high) {
    const entries = log.slice(low, high, settings.committedSizeMaxPerReady);
    assert(entries !== undefined && entries.length > 0, "what is not yet applied can be read");
    if (entries.some(isConfChange)) return true;
    low += entries.length;
  }
  return false;
}

/** Records a vote and acts on the result if it decides the election. */
export function receiveVote(raft: RaftState, message: Message): void {
  const { tracker } = raft;
  tracker.recordVote(message.from, !message.reject);
  raft.settings.observer?.({
    kind: "vote received",
    from: message.from,
    response: message.type as MessageType,
    isGranted: !message.reject,
    grantedCount: tracker.countVotes(true),
    rejectedCount: tracker.countVotes(false),
  });
  switch (tracker.voteResult()) {
    case "won":
      if (raft.role === "pre-candidate") {
        runCampaign(raft, "election");
      } else {
        becomeLeader(raft);
        broadcastAppend(raft);
      }
      break;
    case "lost":
      becomeFollower(raft, raft.term, zeroId);
      break;
    case "pending":
      break;
  }
}

/**
 * Responds to a vote or pre-vote request. A node votes once per term, and only for a log at least
 * as up to date as its own. Learners vote too, because they may not yet know that they were
 * promoted.
 */
export function answerVoteRequest(raft: RaftState, message: Message): void {
  const isPre = message.type === MessageType.MsgPreVote;
  const canVote =
    raft.vote === message.from ||
    (raft.vote === zeroId && raft.lead === zeroId) ||
    (isPre && message.term > raft.term);
  const isGranted = canVote && raft.log.isUpToDate(message.index, message.logTerm);
  tellAsked(raft, message, isGranted ? "granted" : "rejected");
  const response = newMessage(responseTo(message.type), message.from);
  // A granted pre-vote must carry the requested term. The candidate would ignore ours as stale.
  response.term = isGranted ? message.term : raft.term;
  response.reject = !isGranted;
  send(raft, response);
  if (isGranted && !isPre) {
    assert(
      raft.vote === zeroId || raft.vote === message.from,
      "a vote is given once a term",
      raft.vote,
      message.from,
    );
    raft.electionElapsed = 0;
    raft.vote = message.from;
  }
}

/**
 * Whether to ignore a vote request because this node heard from its leader within the election
 * timeout. This "leader lease" stops a node that rejoins after a partition from deposing a working
 * leader. It does not apply to an election that the leader itself asked for in a transfer.
 */
export function isLeased(raft: RaftState, message: Message): boolean {
  if (equalBytes(message.context, transferContext)) return false;
  const { checkQuorum, electionTicks } = raft.settings;
  const leased = checkQuorum && raft.lead !== zeroId && raft.electionElapsed < electionTicks;
  if (leased) tellAsked(raft, message, "leased");
  return leased;
}

/** Rejects a pre-candidate from an earlier term, which thereby learns the current term. */
export function rejectPreVote(raft: RaftState, message: Message): void {
  tellAsked(raft, message, "rejected");
  const response = newMessage(MessageType.MsgPreVoteResp, message.from);
  response.term = raft.term;
  response.reject = true;
  send(raft, response);
}

function tellAsked(
  raft: RaftState,
  message: Message,
  answer: "granted" | "rejected" | "leased",
): void {
  const request = message.type as MessageType;
  raft.settings.observer?.({ kind: "vote asked", from: message.from, request, answer });
}

const responseTo = (request: number): MessageType =>
  request === MessageType.MsgPreVote ? MessageType.MsgPreVoteResp : MessageType.MsgVoteResp;
