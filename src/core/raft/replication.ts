// The leader's sending: entries, heartbeats, the commit index, and snapshots for followers that are too
// far behind.
import { assert, emptyBytes } from "../../base/index.ts";
import { payloadSize } from "./log/entry-size.ts";
import { type Entry, MessageType, newMessage, snapshotIndex } from "./messages.ts";
import { send } from "./outbox.ts";
import type { RaftState } from "./state.ts";
import type { Progress } from "./tracker/progress.ts";

/** Sends every unpaused follower its missing entries, or at least the commit index. */
export function broadcastAppend(raft: RaftState): void {
  for (const progress of raft.tracker.ordered) {
    if (progress.id !== raft.id) sendAppend(raft, progress);
  }
}

/** Sends one append. An empty one still carries the commit index. */
export function sendAppend(raft: RaftState, progress: Progress): void {
  maybeSendAppend(raft, progress, { sendIfEmpty: true });
}

/** Sends as many appends with entries as the follower's window allows. */
export function sendAllAppends(raft: RaftState, progress: Progress): void {
  while (maybeSendAppend(raft, progress, { sendIfEmpty: false }));
}

/** Sends one append or a snapshot. Returns false if sending is paused or there is nothing to send. */
export function maybeSendAppend(
  raft: RaftState,
  progress: Progress,
  { sendIfEmpty }: { sendIfEmpty: boolean },
): boolean {
  if (progress.isPaused()) return false;
  const { log } = raft;
  const previousIndex = progress.next - 1;
  const previousTerm = log.term(previousIndex);
  if (previousTerm === undefined) return maybeSendSnapshot(raft, progress);
  // With a full window, send only empty appends. If all appends in flight were lost, the response
  // to an empty one clears the window.
  const isThrottled = progress.state === "replicate" && progress.inflights.isFull();
  let entries: Entry[] | undefined = [];
  if (!isThrottled) entries = log.entriesFrom(progress.next, raft.settings.messageSizeMax);
  if (!sendIfEmpty && (entries === undefined || entries.length === 0)) return false;
  if (entries === undefined) return maybeSendSnapshot(raft, progress);
  const append = newMessage(MessageType.MsgApp, progress.id);
  append.index = previousIndex;
  append.logTerm = previousTerm;
  append.entries = entries;
  append.commit = log.committed;
  send(raft, append);
  progress.sentEntries(entries.length, payloadSize(entries));
  progress.sentCommit(log.committed);
  return true;
}

/** Returns false if the follower is inactive or no snapshot is ready. The leader retries later. */
function maybeSendSnapshot(raft: RaftState, progress: Progress): boolean {
  if (!progress.recentActive) return false;
  const snapshot = raft.log.snapshot();
  if (snapshot === undefined) return false;
  const index = snapshotIndex(snapshot);
  assert(index > 0, "a compacted log has a snapshot", index);
  progress.becomeSnapshot(index);
  raft.settings.observer?.({ kind: "snapshot sent", to: progress.id, index });
  const message = newMessage(MessageType.MsgSnap, progress.id);
  message.snapshot = snapshot;
  send(raft, message);
  return true;
}

/** Sends heartbeats to all followers. Their answers also confirm waiting reads. */
export function broadcastHeartbeat(raft: RaftState): void {
  const context = raft.readOnly.heartbeatContext() ?? emptyBytes;
  for (const progress of raft.tracker.ordered) {
    if (progress.id === raft.id) continue;
    const heartbeat = newMessage(MessageType.MsgHeartbeat, progress.id);
    // The follower's log is known to equal ours only up to `match`, so it must not commit beyond that.
    heartbeat.commit = Math.min(progress.match, raft.log.committed);
    heartbeat.context = context;
    send(raft, heartbeat);
    progress.sentCommit(heartbeat.commit);
  }
}

/**
 * Commits what a quorum has. Only an entry of this term is committed by counting; those before it
 * follow (raft paper 5.4.2). True when the commit index moved.
 */
export function maybeCommit(raft: RaftState): boolean {
  const index = raft.tracker.committedIndex();
  if (index <= raft.log.committed || !raft.log.matchTerm(index, raft.term)) return false;
  raft.log.commitTo(index);
  return true;
}

/** Whether this term has committed anything: before that a leader cannot know all commits. */
export const hasCommittedInTerm = (raft: RaftState): boolean =>
  raft.log.matchTerm(raft.log.committed, raft.term);
