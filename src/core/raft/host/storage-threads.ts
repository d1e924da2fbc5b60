// Builds the messages for the host's storage threads. Each carries the responses to deliver when
// its work is done. In the synchronous form, `advance` delivers the same responses.
import {
  type Entry,
  localAppendThread,
  localApplyThread,
  type Message,
  MessageType,
  newMessage,
} from "../messages.ts";
import type { RaftState } from "../state.ts";
import type { Ready } from "./ready.ts";

type Work = Pick<Ready, "entries" | "hardState" | "snapshot">;

/**
 * Builds the append thread's message, or returns undefined if there is no work and no waiting response. The
 * work must be durable before the responses are delivered. Without responses, it needs no sync.
 */
export function storageAppend(raft: RaftState, work: Work): Message | undefined {
  const { entries, hardState, snapshot } = work;
  const responses = raft.messagesAfterAppend;
  const isNeeded =
    entries.length > 0 || hardState !== undefined || snapshot !== undefined || responses.length > 0;
  if (!isNeeded) return undefined;
  const message = newMessage(MessageType.MsgStorageAppend, localAppendThread);
  message.from = raft.id;
  message.entries = entries;
  if (hardState !== undefined) {
    message.term = hardState.term;
    message.vote = hardState.vote;
    message.commit = hardState.commit;
  }
  message.snapshot = snapshot;
  const stable = storageAppendResponse(raft, work);
  message.responses = stable === undefined ? [...responses] : [...responses, stable];
  return message;
}

/**
 * Builds the response that tells this node that its current log is durable, as of this term.
 *
 * Responses from an earlier term are ignored. Entries may since have been replaced twice and look
 * the same while older writes are still in flight (the ABA problem in rawnode.go). The response
 * therefore names the last entry whenever anything is unstable, even if this work has no entries.
 * That way, the write of a new term confirms the earlier writes again.
 */
export function storageAppendResponse(raft: RaftState, work: Work): Message | undefined {
  const hasUnstable = !raft.log.unstable.isEmpty;
  if (!hasUnstable && work.snapshot === undefined) return undefined;
  const message = newMessage(MessageType.MsgStorageAppendResp, raft.id);
  message.from = localAppendThread;
  message.term = raft.term;
  if (hasUnstable) {
    message.index = raft.log.lastIndex();
    message.logTerm = raft.log.lastTerm();
  }
  message.snapshot = work.snapshot;
  return message;
}

/** Builds the apply thread's message. It has no term, because committed entries never change. */
export function storageApply(raft: RaftState, entries: Entry[]): Message {
  const message = newMessage(MessageType.MsgStorageApply, localApplyThread);
  message.from = raft.id;
  message.entries = entries;
  message.responses = [storageApplyResponse(raft, entries)];
  return message;
}

/** The message that tells this node that the entries are applied. */
export function storageApplyResponse(raft: RaftState, entries: Entry[]): Message {
  const message = newMessage(MessageType.MsgStorageApplyResp, raft.id);
  message.from = localApplyThread;
  message.entries = entries;
  return message;
}
