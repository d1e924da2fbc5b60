// core/raft: one Raft node, compatible with go.etcd.io/raft v3.7 (docs/internals/raft.md).
//
// The host feeds a RawNode with messages, proposals and ticks, and each Ready tells it what to
// save, apply and send. As long as hosts save before they send, no two nodes apply different
// entries at the same index. The node is deterministic: it never blocks, reads a clock or inspects
// the data that it replicates. A violated invariant throws InvariantError.
//
// Start reading at raw-node.ts, the host's interface. A node's fields are in state.ts. step.ts
// dispatches each message to follower.ts, candidate.ts or leader.ts, and host/hand-out.ts collects
// the resulting work into a Ready.
export { type AnyConfChange, asV2, decodeChange } from "./conf-change/change.ts";
export type { Peer } from "./bootstrap.ts";
export { electionTimeoutTicks } from "./election-timeout.ts";
export type { Config } from "./host/config.ts";
export type { RaftEvent, RaftObserver, Role } from "./host/events.ts";
export type { Ready } from "./host/ready.ts";
export type { Refusal } from "./host/refusal.ts";
export type { ProgressStatus } from "./host/status.ts";
export { encodedSize, noLimit, payloadSize } from "./log/entry-size.ts";
export { LostEntriesError, type RaftLog } from "./log/log.ts";
export { MemoryStorage } from "./log/memory-storage.ts";
export type { OlderLog } from "./log/older-log.ts";
export type { Storage } from "./log/storage.ts";
export {
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  type Entry,
  EntryType,
  type HardState,
  isConfChange,
  isLocalTarget,
  localAppendThread,
  localApplyThread,
  type Message,
  MessageType,
  newEntry,
  newMessage,
  promiseType,
  type Snapshot,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from "./messages.ts";
export { RawNode } from "./raw-node.ts";
export type { ReadState } from "./read-only-queue.ts";
export type { Configuration } from "./tracker/configuration.ts";
export type { ProgressState } from "./tracker/progress.ts";
