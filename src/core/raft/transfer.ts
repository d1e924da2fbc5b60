// Leadership transfer (raft thesis 3.10). The leader stops accepting proposals, brings the target's
// log up to date, and tells it to campaign at once.
import { type Id64, zeroId } from "../../base/index.ts";
import { MessageType, newMessage } from "./messages.ts";
import { send } from "./outbox.ts";
import { sendAppend } from "./replication.ts";
import type { RaftState } from "./state.ts";
import type { Progress } from "./tracker/progress.ts";

/** Starts a transfer to a follower. It replaces a running transfer to a different one. */
export function startTransfer(raft: RaftState, transferee: Progress): void {
  if (transferee.isLearner || raft.leadTransferee === transferee.id) return;
  abortTransfer(raft);
  if (transferee.id === raft.id) return;
  // The transfer has one election timeout to succeed. After that, this leader resumes.
  raft.electionElapsed = 0;
  raft.leadTransferee = transferee.id;
  raft.settings.observer?.({ kind: "transfer started", to: transferee.id });
  if (isCaughtUp(raft, transferee)) sendTimeoutNow(raft, transferee.id);
  else sendAppend(raft, transferee);
}

/** Called after an acknowledgement. Tells the transfer's target to campaign once it has caught up. */
export function continueTransfer(raft: RaftState, follower: Progress): void {
  if (follower.id === raft.leadTransferee && isCaughtUp(raft, follower)) {
    sendTimeoutNow(raft, follower.id);
  }
}

export function abortTransfer(raft: RaftState): void {
  if (raft.leadTransferee === zeroId) return;
  raft.settings.observer?.({ kind: "transfer aborted", to: raft.leadTransferee });
  raft.leadTransferee = zeroId;
}

const isCaughtUp = (raft: RaftState, follower: Progress): boolean =>
  follower.match === raft.log.lastIndex();

const sendTimeoutNow = (raft: RaftState, to: Id64): void =>
  send(raft, newMessage(MessageType.MsgTimeoutNow, to));
