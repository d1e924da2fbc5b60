// A leader accepts proposals and reads, and tracks each follower's progress.
import { zeroId } from "../../base/index.ts";
import type { Refusal } from "./host/refusal.ts";
import { type Message, MessageType } from "./messages.ts";
import { propose } from "./proposal.ts";
import { receiveReadAck, receiveReadIndex, releasePendingReads } from "./read-only.ts";
import {
  broadcastCommit,
  broadcastHeartbeat,
  maybeCommit,
  sendAllAppends,
  sendAppend,
  sendCommit,
} from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import type { RaftState } from "./state.ts";
import type { Progress } from "./tracker/progress.ts";
import { continueTransfer, startTransfer } from "./transfer.ts";

/** Handles a message with the current term, or without a term, as the leader. */
export function stepLeader(raft: RaftState, message: Message): Refusal | undefined {
  switch (message.type) {
    case MessageType.MsgBeat:
      broadcastHeartbeat(raft);
      return undefined;
    case MessageType.MsgCheckQuorum:
      checkQuorum(raft);
      return undefined;
    case MessageType.MsgProp:
      return propose(raft, message.entries);
    case MessageType.MsgReadIndex:
      receiveReadIndex(raft, message);
      return undefined;
    default: {
      const progress = raft.tracker.get(message.from);
      if (progress !== undefined) stepFor(raft, progress, message);
      return undefined;
    }
  }
}

/** Handles a message that concerns one follower's progress. */
function stepFor(raft: RaftState, progress: Progress, message: Message): void {
  switch (message.type) {
    case MessageType.MsgAppResp:
      progress.recentActive = true;
      if (message.reject) receiveRejection(raft, progress, message);
      else receiveAcknowledgement(raft, progress, message.index);
      raft.earlyCommit?.given.promise();
      break;
    case MessageType.MsgHeartbeatResp:
      receiveHeartbeatResponse(raft, progress, message);
      break;
    case MessageType.MsgSnapStatus:
      receiveSnapshotStatus(progress, { isFailed: message.reject });
      break;
    case MessageType.MsgUnreachable:
      // Appends in flight to this follower are probably lost.
      if (progress.state === "replicate") progress.becomeProbe();
      raft.earlyCommit?.given.forgetOffer(progress.id);
      break;
    case MessageType.MsgTransferLeader:
      startTransfer(raft, progress);
      break;
    default: // A leader ignores other types.
  }
}

/** Runs once per election timeout. The leader steps down if no quorum has responded. */
function checkQuorum(raft: RaftState): void {
  raft.earlyCommit?.given.checkFollowers();
  if (!raft.tracker.isQuorumActive()) {
    raft.settings.observer?.({ kind: "quorum lost" });
    becomeFollower(raft, raft.term, zeroId);
  }
  for (const progress of raft.tracker.ordered) {
    if (progress.id !== raft.id) progress.recentActive = false;
  }
}

/** The follower has everything up to `index`. The leader's own disk reports in the same way. */
function receiveAcknowledgement(raft: RaftState, progress: Progress, index: number): void {
  // Ignore an acknowledgement beyond our last index, because no follower can have those entries.
  if (index > raft.log.lastIndex()) return;
  // A probed follower may repeat its match index. That still shows it is alive and where its log ends.
  const isProbeAnswered = progress.state === "probe" && progress.match === index;
  if (!progress.maybeUpdate(index) && !isProbeAnswered) return;
  switch (progress.state) {
    case "probe":
      progress.becomeReplicate();
      break;
    case "snapshot":
      // If our log has the entries that the follower needs next, resume replication. It does not
      // matter which snapshot got the follower there.
      if (progress.match + 1 >= raft.log.firstIndex()) {
        progress.becomeProbe();
        progress.becomeReplicate();
      }
      break;
    case "replicate":
      progress.inflights.freeThrough(index);
      break;
  }
  if (maybeCommit(raft)) {
    releasePendingReads(raft);
    raft.earlyCommit?.reads.release();
    broadcastCommit(raft);
  } else if (progress.id !== raft.id && progress.canBumpCommit(raft.log.committed)) {
    sendCommit(raft, progress);
  }
  if (progress.id === raft.id) return;
  sendAllAppends(raft, progress);
  continueTransfer(raft, progress);
}

/** Handles a rejected append: the follower lacks the entry that precedes it. */
function receiveRejection(raft: RaftState, progress: Progress, message: Message): void {
  let hint = message.rejectHint;
  if (message.logTerm > 0) {
    // The follower's entry at the hint has `logTerm`, and terms never decrease along a log. Our entries with
    // a later term cannot match. Skipping them takes one probe per term instead of one per entry.
    hint = raft.log.findConflictByTerm(hint, message.logTerm).index;
    hint = raft.settings.olderLog?.findConflictByTerm(progress.id, hint, message.logTerm) ?? hint;
  }
  if (!progress.maybeDecrease(message.index, hint)) return;
  if (progress.state === "replicate") progress.becomeProbe();
  sendAppend(raft, progress);
}

function receiveHeartbeatResponse(raft: RaftState, progress: Progress, message: Message): void {
  progress.recentActive = true;
  progress.appendPaused = false;
  // A probed follower gets an empty append even if it is up to date, because its response ends probing.
  if (progress.match < raft.log.lastIndex() || progress.state === "probe") {
    sendAppend(raft, progress);
  }
  raft.earlyCommit?.given.receiveReport(message);
  raft.earlyCommit?.reads.release();
  if (raft.settings.readOnlyOption === "safe" && message.context.length > 0) {
    receiveReadAck(raft, message);
  }
}

/** Handles the host's report on a sent snapshot. */
function receiveSnapshotStatus(progress: Progress, { isFailed }: { isFailed: boolean }): void {
  if (progress.state !== "snapshot") return;
  // After a failure, the follower's log is unchanged.
  if (isFailed) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  // After a success, wait for the follower's response. After a failure, retry when it responds to a
  // heartbeat.
  progress.appendPaused = true;
}
