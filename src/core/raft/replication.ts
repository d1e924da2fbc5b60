// Sends the leader's entries, heartbeats and commit index, and snapshots to followers that are too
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

/** Like `broadcastAppend`, after a commit. A follower that was promised as much needs no notice. */
export function broadcastCommit(raft: RaftState): void {
  for (const progress of raft.tracker.ordered) {
    if (progress.id !== raft.id) sendCommit(raft, progress);
  }
}

export function sendCommit(raft: RaftState, progress: Progress): void {
  const isCovered = raft.earlyCommit?.given.coversCommit(progress) === true;
  maybeSendAppend(raft, progress, { sendIfEmpty: !isCovered });
}

/** Sends one append. An empty one still carries the commit index. */
export function sendAppend(raft: RaftState, progress: Progress): void {
  maybeSendAppend(raft, progress, { sendIfEmpty: true });
}

/**
 * Sends appends until the follower has been sent every entry, or its limit on appends in flight is
 * reached.
 */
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
  if (previousTerm === undefined) return maybeSendOlder(raft, progress, { sendIfEmpty });
  // With a full window, send only empty appends. If all appends in flight were lost, the response
  // to an empty one clears the window.
  const isThrottled = progress.state === "replicate" && progress.inflights.isFull();
  let entries: Entry[] | undefined = [];
  if (!isThrottled) entries = log.entriesFrom(progress.next, raft.settings.messageSizeMax);
  if (!sendIfEmpty && (entries === undefined || entries.length === 0)) return false;
  if (entries === undefined) return maybeSendSnapshot(raft, progress);
  sendEntries(raft, progress, previousTerm, entries);
  return true;
}

function sendEntries(
  raft: RaftState,
  progress: Progress,
  previousTerm: number,
  entries: Entry[],
): void {
  const { log } = raft;
  const append = newMessage(MessageType.MsgApp, progress.id);
  append.index = progress.next - 1;
  append.logTerm = previousTerm;
  append.entries = entries;
  append.commit = log.committed;
  send(raft, append);
  progress.sentEntries(entries.length, payloadSize(entries));
  progress.sentCommit(log.committed);
}

/** Like `maybeSendAppend`, for a follower whose next entry is compacted. */
function maybeSendOlder(
  raft: RaftState,
  progress: Progress,
  { sendIfEmpty }: { sendIfEmpty: boolean },
): boolean {
  const { olderLog } = raft.settings;
  if (olderLog === undefined || !progress.recentActive) return maybeSendSnapshot(raft, progress);
  const previousTerm = olderLog.term(progress.id, progress.next - 1);
  if (previousTerm === undefined) return maybeSendSnapshot(raft, progress);
  if (previousTerm === "loading") return false;
  // Nothing is read for a follower that may reject it, or that has no room for it.
  if (progress.state === "probe" || progress.inflights.isFull()) {
    if (!sendIfEmpty) return false;
    sendEntries(raft, progress, previousTerm, []);
    progress.appendPaused = true;
    return true;
  }
  const entries = olderLog.entriesAfter(progress.id, progress.next - 1);
  if (entries === "loading") return false;
  assert(entries[0]?.index === progress.next, "older entries leave no gap", progress.next);
  assert(entries.at(-1)!.index <= raft.log.committed, "older entries are committed");
  sendEntries(raft, progress, previousTerm, entries);
  return true;
}

/** Continues after the host has loaded older entries for a follower, or has found that it cannot. */
export function resumeSending(raft: RaftState, progress: Progress): void {
  if (progress.state === "probe") sendAppend(raft, progress);
  else sendAllAppends(raft, progress);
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

/** Sends heartbeats to all followers. Their responses also confirm waiting reads. */
export function broadcastHeartbeat(raft: RaftState): void {
  const context = raft.readOnly.heartbeatContext() ?? emptyBytes;
  const round = raft.earlyCommit?.given.nextRound() ?? 0;
  for (const progress of raft.tracker.ordered) {
    if (progress.id === raft.id) continue;
    const heartbeat = newMessage(MessageType.MsgHeartbeat, progress.id);
    // The follower's log is known to equal ours only up to `match`, so it must not commit beyond that.
    heartbeat.commit = Math.min(progress.match, raft.log.committed);
    heartbeat.context = context;
    heartbeat.index = round;
    send(raft, heartbeat);
    progress.sentCommit(heartbeat.commit);
  }
}

/**
 * Advances the commit index to what a quorum has acknowledged, and returns true if it moved. Only
 * an entry of the current term is committed by counting replicas. Earlier entries are committed
 * along with it (Raft paper, 5.4.2).
 */
export function maybeCommit(raft: RaftState): boolean {
  const index = raft.tracker.committedIndex();
  if (index <= raft.log.committed || !raft.log.matchTerm(index, raft.term)) return false;
  raft.log.commitTo(index);
  return true;
}

/**
 * Whether an entry of the current term is committed. Until then, a new leader's commit index may be
 * behind.
 */
export const hasCommittedInTerm = (raft: RaftState): boolean =>
  raft.log.matchTerm(raft.log.committed, raft.term);
