// How a leader appends proposals to its log.
import { assert, emptyBytes, zeroId } from "../../base/index.ts";
import { asV2, decodeChange } from "./conf-change/change.ts";
import { type DroppedProposal, refusals } from "./host/refusal.ts";
import { payloadSize } from "./log/entry-size.ts";
import { type Entry, EntryType, isConfChange, MessageType, newMessage } from "./messages.ts";
import { send } from "./outbox.ts";
import { broadcastAppend } from "./replication.ts";
import type { RaftState } from "./state.ts";
import { isJoint } from "./tracker/configuration.ts";

/** Appends proposed entries, all or none, and sends them to the followers. */
export function propose(raft: RaftState, entries: Entry[]): DroppedProposal | undefined {
  const refusal = appendProposal(raft, entries);
  if (refusal === undefined) broadcastAppend(raft);
  else raft.settings.observer?.({ kind: "proposal dropped", reason: refusal.reason });
  return refusal;
}

function appendProposal(raft: RaftState, entries: Entry[]): DroppedProposal | undefined {
  if (entries.length === 0) return refusals.emptyProposal;
  if (raft.tracker.get(raft.id) === undefined) return refusals.notMember;
  if (raft.leadTransferee !== zeroId) return refusals.transferInProgress;
  if (entries.some(isConfChange)) {
    if (!entries.every(isSound)) return refusals.malformedChange;
    for (const [at, entry] of entries.entries()) {
      if (isConfChange(entry)) admitChange(raft, entry, raft.log.lastIndex() + at + 1);
    }
  }
  return appendEntries(raft, entries) ? undefined : refusals.uncommittedSizeLimit;
}

const isSound = (entry: Entry): boolean =>
  !isConfChange(entry) || decodeChange(entry) !== undefined;

/** Accepts a configuration change at `index`, or turns it into an empty entry. */
function admitChange(raft: RaftState, entry: Entry, index: number): void {
  const isLeaving = asV2(decodeChange(entry)!).changes.length === 0;
  const reason = reasonAgainst(raft, { isLeaving });
  if (reason === undefined || raft.settings.disableConfChangeValidation) {
    raft.pendingConfIndex = index;
    return;
  }
  // The entry stays in the log, empty, so that its proposer learns of it when it is applied.
  raft.settings.observer?.({ kind: "configuration change refused", reason });
  entry.type = EntryType.EntryNormal;
  entry.data = emptyBytes;
}

/**
 * Returns the reason why a configuration change may not be appended now, if there is one. The log
 * may hold at most one unapplied change. Otherwise two majorities that do not overlap could be
 * active at once.
 */
function reasonAgainst(
  raft: RaftState,
  { isLeaving }: { isLeaving: boolean },
): "one may be pending" | "joint" | "not joint" | undefined {
  if (raft.pendingConfIndex > raft.log.applied) return "one may be pending";
  const inJoint = isJoint(raft.tracker.config);
  if (inJoint && !isLeaving) return "joint";
  return !inJoint && isLeaving ? "not joint" : undefined;
}

/**
 * Assigns terms and indexes to the entries and appends them, without sending them. Returns false if
 * they would exceed the limit on uncommitted bytes.
 */
export function appendEntries(raft: RaftState, entries: Entry[]): boolean {
  if (!increaseUncommittedSize(raft, payloadSize(entries))) return false;
  let index = raft.log.lastIndex();
  for (const entry of entries) {
    assert(entry.index === 0, "an entry object is proposed only once", entry.index);
    entry.term = raft.term;
    entry.index = ++index;
  }
  raft.log.append(entries);
  // The leader counts towards the quorum only once its own write is durable. It gets this message then.
  const acknowledgement = newMessage(MessageType.MsgAppResp, raft.id);
  acknowledgement.index = index;
  send(raft, acknowledgement);
  return true;
}

/**
 * Accepts any size while nothing is uncommitted. Empty entries are always accepted, because a
 * term's first entry and the one that leaves a joint configuration must not fail.
 */
function increaseUncommittedSize(raft: RaftState, size: number): boolean {
  const sum = raft.uncommittedSize + size;
  if (raft.uncommittedSize > 0 && size > 0 && sum > raft.settings.uncommittedSizeMax) return false;
  raft.uncommittedSize = sum;
  return true;
}

/**
 * Stops counting the entries towards the limit on uncommitted bytes, because they have been
 * applied.
 */
export function reduceUncommittedSize(raft: RaftState, entries: readonly Entry[]): void {
  raft.uncommittedSize = Math.max(0, raft.uncommittedSize - payloadSize(entries));
}
