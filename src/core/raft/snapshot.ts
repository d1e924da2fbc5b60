// A follower receives a snapshot in place of entries the leader no longer has.
import { assert } from "../../base/index.ts";
import { restoreMembership } from "./membership.ts";
import {
  type ConfState,
  emptySnapshot,
  type Message,
  MessageType,
  newMessage,
  type Snapshot,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from "./messages.ts";
import { send } from "./outbox.ts";
import type { RaftState } from "./state.ts";
import { confStateOf, equivalentConfStates } from "./tracker/configuration.ts";

/** Restores or ignores a snapshot, and responds with the index that this log now reaches. */
export function receiveSnapshot(raft: RaftState, message: Message): void {
  const snapshot = message.snapshot ?? emptySnapshot();
  const outcome = restore(raft, snapshot);
  raft.settings.observer?.({
    kind: "snapshot received",
    index: snapshotIndex(snapshot),
    term: snapshotTerm(snapshot),
    outcome,
  });
  const response = newMessage(MessageType.MsgAppResp, message.from);
  response.index = outcome === "restored" ? raft.log.lastIndex() : raft.log.committed;
  send(raft, response);
}

/**
 * Activates the configuration of the state that the host has installed for the snapshot at `index`.
 * Does nothing if a later snapshot has arrived since, because that one has replaced the configuration.
 */
export function adoptInstalled(raft: RaftState, index: number, confState: ConfState): void {
  const { snapshot } = raft.log.unstable;
  assert(snapshot !== undefined, "a snapshot is installed before it is acknowledged");
  if (snapshotIndex(snapshot) !== index) return;
  assert(raft.role === "follower", "a node does not campaign while it installs a snapshot");
  if (equivalentConfStates(confStateOf(raft.tracker.config), confState)) return;
  restoreMembership(raft, confState);
}

function restore(raft: RaftState, snapshot: Snapshot): "restored" | "ignored" | "commit moved" {
  assert(raft.role === "follower", "only a follower takes a snapshot");
  const index = snapshotIndex(snapshot);
  if (index <= raft.log.committed) return "ignored";
  const confState = snapshotConfState(snapshot);
  // Ignore a snapshot whose configuration does not include this node, because other code assumes
  // that the node can find itself there.
  const { voters, learners, votersOutgoing } = confState;
  if (![...voters, ...learners, ...votersOutgoing].includes(raft.id)) return "ignored";
  if (raft.log.matchTerm(index, snapshotTerm(snapshot))) {
    // The log already has these entries, so only the commit index moves.
    raft.log.commitTo(index);
    return "commit moved";
  }
  raft.log.restore(snapshot);
  restoreMembership(raft, confState);
  return "restored";
}
