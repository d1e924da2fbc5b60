// Handles the host's report that entries or a snapshot are applied.
import { type Snapshot, snapshotIndex } from "./messages.ts";
import { changeEntry } from "./conf-change/change.ts";
import { propose } from "./proposal.ts";
import type { RaftState } from "./state.ts";

/** Everything up to `index` is applied; `size` encoded bytes of it had been handed out. */
export function appliedTo(raft: RaftState, index: number, size: number): void {
  const applied = Math.max(index, raft.log.applied);
  raft.log.appliedTo(applied, size);
  const { autoLeave } = raft.tracker.config;
  if (autoLeave && applied >= raft.pendingConfIndex && raft.role === "leader") {
    // A leadership transfer drops this proposal. The next apply retries it.
    propose(raft, [changeEntry(undefined)]);
  }
}

export function appliedSnapshot(raft: RaftState, snapshot: Snapshot): void {
  const index = snapshotIndex(snapshot);
  raft.log.unstable.stableSnapshotTo(index);
  appliedTo(raft, index, 0);
}
